#!/bin/sh
# outside_stores.sh STORE SEED...: whole quick certificates whose results are known, so that a false
# alarm or a missed bug exits 1. STORE is a target that must be valid, or one of these:
#   etcd       Debian sid's release, which must be valid apart from its documented findings
#   gokv       testdata/gokv without bugs
#   gokv-bugs  each of its bugs, which must be found
# ASSAY_MAX_TIME is passed on as --max-time; 1h leaves no test case out.
set -u
cd "$(dirname "$0")/../.." || exit 255
[ $# -ge 2 ] || { echo "usage: $0 STORE SEED..." >&2; exit 254; }
store=$1
shift
data=$PWD/harness/e2e/testdata
work=$PWD/build/outside
mkdir -p "$work" || exit 255

build_gokv() (
  set -e
  ./assay deps gokv
  [ -d "$work/gokv" ] || ./assay init "$work/gokv" --language go >/dev/null
  cp "$data/gokv/gokv.json" "$data/gokv/client/client.go" "$work/gokv"
  cd "$work/gokv"
  go build -buildvcs=false -o client .
  cd "$data/gokv/server"
  GO111MODULE=off GOPATH=/usr/share/gocode go build -buildvcs=false -o "$work/gokv/gokv-server" .
)

# With package lists of its own, so that the system's stay as they are.
unpack_etcd() (
  set -e
  mkdir -p "$work/etcd/lists/partial"
  cd "$work/etcd"
  mirror=$(apt-get indextargets --format "\$(REPO_URI)" 'Label: Debian' | head -n 1)
  echo "deb $mirror sid main" >sid.list
  set -- -qq -o "Dir::Etc::SourceList=$PWD/sid.list" -o Dir::Etc::SourceParts=- \
    -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD"
  rm -f etcd-server_*.deb
  apt-get "$@" update
  apt-get "$@" download etcd-server
  dpkg-deb --extract etcd-server_*.deb .
)

status=0
expect() { # EXIT_CODE OPTION...
  wanted=$1
  shift
  ./assay certify --seed "$seed" ${ASSAY_MAX_TIME:+"--max-time=$ASSAY_MAX_TIME"} "$@"
  found=$?
  echo "== seed $seed, $*: expected exit code $wanted, found $found"
  [ "$found" = "$wanted" ] || status=1
}

case $store in
  gokv*) build_gokv ;;
  etcd) unpack_etcd ;;
esac
prepared=$?
[ "$prepared" = 0 ] || exit 255

for seed in "$@"; do
  case $store in
    gokv) expect 0 --target "$work/gokv/gokv.json" ;;
    gokv-bugs)
      for bug in no-barrier lost-as-refused checkpoint-gap cache-kept pool-after-timeout \
        restore-merges delete-absent restore-versions snapshot-live restore-long-line \
        forward-retry bootstrap-wipes; do
        expect 1 --target "$work/gokv/gokv.json" --set "gokv.bug=$bug" --fail-fast
      done
      ;;
    etcd)
      expect 0 --target etcd --set "etcd.program=$work/etcd/usr/bin/etcd" \
        --profile "$data/etcd/profile.json" --known-failures "$data/etcd/known.json"
      ;;
    *) expect 0 --target "$store" ;;
  esac
done
exit $status
