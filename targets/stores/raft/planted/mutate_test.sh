#!/bin/sh
# Planting keeps line numbers, and a bug that no longer applies fails the build.
set -eux
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
root=$here/../../../..
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -R "$root/targets/stores" "$work/stores"
cd "$work/stores"

mutate() {
  cmake -DSTORES=. -DFILES="$(printf '%s;' */*/*.cc)" -DOUT="$work/out" -P "$here/mutate.cmake" 2>&1
}

mutate
test "$(wc -l <"$work/out/raft/core/core.cc")" = "$(($(wc -l <raft/core/core.cc) + 3))"

for change in 's/is_up_to_date/is_current/' '/^bool is_up_to_date/p'; do
  sed "$change" "$root/targets/stores/raft/core/core.cc" >raft/core/core.cc
  if mutate >"$work/log"; then exit 1; fi
  grep 'vote-ignores-log no longer applies' "$work/log"
done
