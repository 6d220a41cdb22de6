#!/bin/sh
# Sets up Redis with Sentinel. NODES has a line for each node: its number, address, port and
# Sentinel's port. The first node starts as the primary.
#
#   admin.sh configure NODES NUMBER COUNT   completes the configuration of one node
#   admin.sh arm NODES CLI DOWN_AFTER_MS    allows failovers; fails until all have met
set -eu
verb=$1 nodes=$2

# Each Sentinel is told of all others, so that nothing has to be discovered.
configure() {
  own=$1 count=$2
  echo "$nodes" | while read -r number address port sentinel; do
    if [ "$number" = 1 ]; then
      [ "$own" = 1 ] || echo "replicaof $address $port" >>redis.conf
      echo "sentinel monitor assay $address $port $((count / 2 + 1))"
    else
      echo "sentinel known-replica assay $address $port"
    fi
    id=$(printf %040x "$number")
    if [ "$number" = "$own" ]; then
      echo "sentinel myid $id"
    else
      echo "sentinel known-sentinel assay $address $sentinel $id"
    fi
  done >>sentinel.conf
}

# Whether each instance in a Sentinel's list is connected and has answered its last ping.
all_answer() {
  awk '(name == "flags" && /disconnected/) || (name == "last-ping-sent" && $0 != 0) { silent = 1 }
       { name = $0 }
       END { exit silent || NR == 0 }'
}

# Until then a Sentinel waits for 30 s, so that a slow start causes no failover.
arm() {
  cli=$1 down_after=$2
  echo "$nodes" | while read -r number address port sentinel; do
    [ "$number" = 1 ] || "$cli" -h "$address" -p "$port" info replication | grep -q master_link_status:up ||
      { echo "node $number does not follow the primary"; exit 1; }
    printf 'sentinel %s assay\n' master replicas sentinels | "$cli" -h "$address" -p "$sentinel" | all_answer ||
      { echo "the Sentinel of node $number has not reached all nodes"; exit 1; }
  done
  echo "$nodes" | while read -r number address port sentinel; do
    "$cli" -h "$address" -p "$sentinel" sentinel set assay down-after-milliseconds "$down_after" | grep -qx OK
  done
}

shift 2
case $verb in
  configure) configure "$@" ;;
  arm) arm "$@" ;;
  *) exit 2 ;;
esac
