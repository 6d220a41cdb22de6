#!/bin/sh
# move_port.sh FOLDER ID ADDRESS PORT SPARE_PORT ELECTION_PORT CLIENT_PORT CLI...: moves a server's quorum
# port to the other of two, which makes a leader hand over. The ensemble works with either outcome.
set -eu
folder=$1 server=server.$2=$3 port=$4 spare=$5 election=$6 client=$3:$7
shift 7

servers() {
  dynamic=$(sed -n 's|^dynamicConfigFile=.*/||p' "$folder/zoo.cfg")
  grep '^server[.]' "$folder/${dynamic:-zoo.cfg}"
}
uses() { servers | grep -qF "$server:$1:"; }

if [ "$(servers | wc -l)" -lt 2 ]; then # it would never elect itself again
  echo "there is no other server to hand over to" >&2
  exit 1
fi
if uses "$port"; then port=$spare; fi
# A leader may close the connection before it answers, so its configuration file decides.
"$@" -server "$client" reconfig -add "$server:$port:$election;$client" >&2 || sleep 0.5
uses "$port"
echo "moved its quorum port to $port"
