#!/bin/sh
# admin.sh start JOINING SERVER... | list | remove PEER
set -eu
if [ "$1" = start ]; then
  if [ "$2" = true ]; then state=existing; else state=new; fi
  shift 2
  exec "$@" --initial-cluster-state=$state
fi
members=$(etcdctl --command-timeout=2s member list)
case $1 in
  list) echo "$members" | awk -F ', ' '{ sub("http://", "", $4); print $4 }' ;;
  remove) echo "$members" | awk -F ', ' -v url="http://$2" '$4 == url { print $1 }' | xargs -r etcdctl member remove ;;
esac
