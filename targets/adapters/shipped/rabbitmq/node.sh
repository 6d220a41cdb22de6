#!/bin/bash
# Usage: node.sh SERVER INDEX ADDRESSES PORT
# The first node founds the cluster. The others wait for it, because a node that tries to join too
# early holds a lock that the first one needs.
set -eu
cd "$HOME"
ADDRESSES=$3
FIRST=${ADDRESSES%%,*}
if [ ! -e .erlang.cookie ]; then
  until [ "$2" = 1 ] || (: <"/dev/tcp/$FIRST/$4") 2>/dev/null; do sleep 0.2; done
  SETTING=cluster_formation.classic_config.nodes
  echo "$SETTING.1 = rabbit@$FIRST" >>rabbitmq.conf
  [ "$2" = 1 ] || echo "$SETTING.2 = $RABBITMQ_NODENAME" >>rabbitmq.conf
  (umask 077 && echo assay >.erlang.cookie)
fi
exec "$1"
