#!/bin/sh
# join_shard.sh CLI SHARD SHARDS MEMBERS NODES: gives the first of MEMBERS its slots, and makes the
# others its replicas. NODES has a line for CLUSTER MEET for each node of the cluster. Assay repeats
# this script until it succeeds.
set -eu
cli=$1 shard=$2 shards=$3 members=$4 nodes=$5
primary=${members%% *}

ask() {
  node=$1
  shift
  "$cli" -h "${node%:*}" -p "${node##*:}" "$@"
}

ask "$primary" cluster addslotsrange $((16384 * (shard - 1) / shards)) $((16384 * shard / shards - 1)) >/dev/null
for member in $members; do
  ask "$member" cluster info | grep -qw "cluster_known_nodes:$(echo "$nodes" | wc -l)" ||
    echo "$nodes" | sed 's/^/cluster meet /' | ask "$member" >/dev/null
done
for replica in ${members#"$primary"}; do
  ask "$replica" info replication | grep -q role:slave || ask "$replica" cluster replicate "$(ask "$primary" cluster myid)"
  ask "$replica" info replication | grep -q master_link_status:up
done
for member in $members; do
  [ "$(ask "$member" cluster info | grep -c -e cluster_state:ok -e cluster_slots_ok:16384)" = 2 ]
  [ "$(ask "$member" cluster nodes | grep -c master)" = "$shards" ]
done
