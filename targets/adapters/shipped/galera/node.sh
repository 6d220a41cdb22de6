#!/bin/sh
# Usage: node.sh SERVER INDEX
# The first node founds the cluster. After a crash, a node recovers its position before it rejoins.
set -eu
CONFIG=--defaults-file=$PWD/my.cnf
if [ ! -e started ]; then
  touch started
  [ "$2" != 1 ] || exec "$1" "$CONFIG" --wsrep-new-cluster
  exec "$1" "$CONFIG"
fi
POSITION=$("$1" "$CONFIG" --wsrep-recover 2>&1 | tee /dev/stderr | sed -n 's/.*WSREP: Recovered position: //p')
[ -n "$POSITION" ] || exec "$1" "$CONFIG"
exec "$1" "$CONFIG" "--wsrep-start-position=$POSITION"
