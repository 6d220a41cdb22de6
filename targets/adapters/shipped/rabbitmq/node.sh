#!/bin/sh
# Usage: node.sh INDEX NAMES
# The first node founds the cluster, and the others join it.
set -eu
NAMES=$2
SETTING=cluster_formation.classic_config.nodes
echo "$SETTING.1 = ${NAMES%%,*}" >>rabbitmq.conf
[ "$1" = 1 ] || echo "$SETTING.2 = $RABBITMQ_NODENAME" >>rabbitmq.conf
umask 077
echo assay >.erlang.cookie
sync rabbitmq.conf .erlang.cookie
