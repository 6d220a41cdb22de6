#!/bin/sh
# Usage: node.sh install|start SERVER INDEX [NODES PEERS]
# The first node is the primary, and the others copy it.
set -eu
BIN=$(dirname "$2")
INDEX=$3

if [ "$1" = install ]; then
  [ "$INDEX" = 1 ] || exit 0
  "$BIN/initdb" --pgdata data/pg --username postgres --encoding UTF8 --no-locale --wal-segsize 1 --no-sync
  "$2" --single -D data/pg -c exit_on_error=on postgres <schema.sql
  "$BIN/initdb" --pgdata data/pg --sync-only
  exec sync data # initdb does not sync the entry of the directory that it creates
fi

# A crash can leave the lock file without a process id, and the server then refuses to start.
# Debian's pg_ctlcluster removes it too.
head -n 1 data/pg/postmaster.pid 2>/dev/null | grep -qx '[0-9][0-9]*' || rm -f data/pg/postmaster.pid

NODES=$4
PEERS=$5
if [ "$INDEX" = 1 ]; then
  STANDBYS=
  [ "$NODES" = 1 ] || STANDBYS="ANY $((NODES / 2)) (*)"
  exec "$2" -c config_file=server.conf -c "synchronous_standby_names=$STANDBYS"
fi

PRIMARY="${PEERS%%,*} user=replicator connect_timeout=2"
until [ -e data/pg/standby.signal ]; do
  rm -rf data/pg
  if "$BIN/pg_basebackup" --dbname "$PRIMARY" --pgdata data/pg --checkpoint fast --no-manifest; then
    touch data/pg/standby.signal
    sync data/pg/standby.signal data/pg data
  else
    sleep 0.5
  fi
done
exec "$2" -c config_file=server.conf -c "primary_conninfo=$PRIMARY"
