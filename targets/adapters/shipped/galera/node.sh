#!/bin/sh
# Usage: node.sh SERVER INDEX NODES
# The first node founds the cluster. After a crash, a node recovers its position before it rejoins.
set -eu

# `tee /dev/stderr` would reopen the log, which truncates it, or fails under the server's account.
copy_to_log() (
  while IFS= read -r LINE; do
    printf '%s\n' "$LINE" >&2
    printf '%s\n' "$LINE"
  done
)

INDEX=$2
NODES=$3
set -- "$1" "--defaults-file=$PWD/my.cnf"
if [ ! -e started ]; then
  touch started
  [ "$INDEX" != 1 ] || exec "$@" --wsrep-new-cluster
  exec "$@"
fi
# Galera zeroes the UUID during a state transfer, and half a copy has no position.
if ! grep -qs '^uuid: *00000000-0000-' data/db/grastate.dat; then
  POSITION=$("$@" --wsrep-recover 2>&1 | copy_to_log | sed -n 's/.*WSREP: Recovered position: //p')
  # MariaDB's own launchers also stop here. Without its position, the node would help a stale one
  # to form the cluster again.
  [ -n "$POSITION" ] || exit 1
  set -- "$@" "--wsrep-start-position=$POSITION"
fi
[ "$NODES" != 1 ] || exec "$@" --wsrep-new-cluster
exec "$@"
