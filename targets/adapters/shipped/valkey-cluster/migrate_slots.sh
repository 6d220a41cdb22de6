#!/bin/sh
# migrate_slots.sh CLI PRIMARY move|verify: moves the slots of a primary's most recently used keys
# to another primary, key by key. A move that is interrupted leaves its slots open, which clients
# survive by following ASK, until the next move from that primary finishes it.
set -euf
cli=$1 source=$2

ask() {
  node=$1
  shift
  "$cli" -e -h "${node%:*}" -p "${node##*:}" "$@"
}

if [ "$3" = verify ]; then
  ask "$source" cluster nodes | awk -v slot="$(cat migrated)" '$3 !~ /myself/ {
    for (i = 9; i <= NF; i++) { n = split($i, ends, "-"); found += ends[1] <= slot && slot <= ends[n] }
  } END { exit !found }'
  exit
fi

nodes=$(ask "$source" cluster nodes)
open_to=$(echo "$nodes" | sed -n 's/.*->-\([0-9a-f]*\)].*/\1/p')
target=$(echo "$nodes" | awk -F '[ @]' -v id="$open_to" '$1 == id && $4 == "master" { print $2 }')
[ -n "$target" ] || target=$(echo "$nodes" | awk -F '[ @]' '$4 == "master" { print $2 }' | shuf -n 1)
source_id=$(ask "$source" cluster myid)
target_id=$(ask "${target:?no other primary is up}" cluster myid)
recent=$(ask "$source" eval_ro "
  local keys, idle = redis.call('keys', '*'), {}
  for _, key in ipairs(keys) do idle[key] = tonumber(redis.pcall('object', 'idletime', key)) or 1e9 end
  table.sort(keys, function(a, b) return idle[a] < idle[b] end)
  local slots = {}
  for i = 1, math.min(#keys, 8) do slots[i] = redis.call('cluster', 'keyslot', keys[i]) end
  return slots" 0)
# The lowest slot stands in where there are no keys. An open one must keep its destination.
slots=$(echo "$nodes" | tr ' ' '\n' | sed -n "s/^\[\([0-9]*\)->-$target_id]/ \1/p" | tr -d '\n')
for slot in $({ echo "$recent" && echo "$nodes" | awk '$3 == "myself,master" { print $9 + 0 }'; } | sort -un); do
  case $nodes in *"[$slot-"*) ;; *) slots="$slots $slot" ;; esac
done

for slot in ${slots:?it has no slot to move}; do
  ask "$target" cluster setslot "$slot" importing "$source_id" >&2
  ask "$source" cluster setslot "$slot" migrating "$target_id" >&2
  keys=$(ask "$source" cluster getkeysinslot "$slot" 10000)
  for key in $keys; do
    # An interrupted MIGRATE may have left a copy, which is older than the source's.
    ask "$source" migrate "${target%:*}" "${target##*:}" "$key" 0 5000 replace >&2
  done
done
sleep 0.5 # so that clients meet ASK
for slot in $slots; do
  ask "$target" cluster setslot "$slot" node "$target_id" >&2
  ask "$source" cluster setslot "$slot" node "$target_id" >&2
  echo "$slot" >migrated
done
echo "moved slots$slots to $target"
