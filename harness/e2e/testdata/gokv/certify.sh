#!/bin/sh
# certify.sh correct OPTION...: without bugs, gokv must be valid apart from a bug of its library.
# certify.sh bugs SEED...: each of its bugs must be found with one of the seeds.
set -u
cd "$(dirname "$0")/../../../.." || exit 255
case ${1-}:$# in
  correct:* | bugs:[2-9] | bugs:??*) ;;
  *) echo "usage: $0 correct OPTION... | bugs SEED..." >&2; exit 254 ;;
esac
mode=$1
shift
data=$PWD/harness/e2e/testdata/gokv
work=$PWD/build/gokv

build() (
  set -e
  ./assay deps gokv
  [ -d "$work" ] || ./assay init "$work" --language go >/dev/null
  cp "$data/gokv.json" "$data/client/client.go" "$work"
  cd "$work"
  go build -buildvcs=false -o client .
  cd "$data/server"
  GO111MODULE=off GOPATH=/usr/share/gocode go build -buildvcs=false -o "$work/gokv-server" .
)

# In a condition, `set -e` would have no effect.
build
built=$?
[ "$built" = 0 ] || exit 255
[ "$mode" = bugs ] || exec ./assay certify --target "$work/gokv.json" --known-failures "$data/known.json" "$@"

status=0
for bug in no-barrier lost-as-refused checkpoint-gap cache-kept pool-after-timeout \
  restore-merges delete-absent restore-versions snapshot-live restore-long-line \
  forward-retry bootstrap-wipes; do
  for seed in "$@"; do
    ./assay certify --target "$work/gokv.json" --set "gokv.bug=$bug" --fail-fast --seed "$seed"
    found=$?
    echo "== $bug, seed $seed: exit code $found"
    [ "$found" = 0 ] || break
  done
  [ "$found" = 1 ] || status=1
done
exit $status
