#!/bin/sh
# outside_stores.sh STORE SEED...: whole quick certificates whose results are known, so that a false
# alarm or a missed bug exits 1. STORE is a target that must be valid, or one of these:
#   etcd       Debian sid's release, which must be valid apart from its documented findings
#   gokv       testdata/gokv without bugs, which must be valid apart from a bug of its library
#   gokv-bugs  each of its bugs, which must be found with one of the seeds
# Or it is a finding of the README, which Debian sid's release must show with one of the seeds:
#   etcd-failed-sync, etcd-divergence, etcd-early-expiry, nats-slow-log-repair, rabbitmq-new-queue
# ASSAY_MAX_TIME is passed on as --max-time; 1h leaves no test case out.
set -u
cd "$(dirname "$0")/../.." || exit 255
[ $# -ge 2 ] || { echo "usage: $0 STORE SEED..." >&2; exit 254; }
store=$1
shift
data=$PWD/harness/e2e/testdata
work=$PWD/build/outside
etcd=etcd.program=$work/etcd/usr/bin/etcd
spec=targets/adapters/examples/findings/$store.json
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

mirror() { apt-get indextargets --format "\$(REPO_URI)" 'Label: Debian' | head -n 1; }

# With package lists of its own, so that the system's stay as they are.
unpack_sid() ( # STORE
  set -e
  package=$1-server
  mkdir -p "$work/$1/lists/partial"
  cd "$work/$1"
  echo "deb $(mirror) sid main" >sid.list
  set -- -qq -o "Dir::Etc::SourceList=$PWD/sid.list" -o Dir::Etc::SourceParts=- \
    -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD"
  rm -f "$package"_*.deb
  apt-get "$@" update
  apt-get "$@" download "$package"
  dpkg-deb --extract "$package"_*.deb .
)

# Erlang needs a whole root directory.
bootstrap_rabbitmq() (
  set -e
  ./assay deps rabbitmq-sid
  [ ! -d "$work/rabbitmq" ] || exit 0
  rm -rf "$work/rabbitmq.new"
  mmdebstrap --variant=apt --include=rabbitmq-server sid "$work/rabbitmq.new" "$(mirror)"
  mv "$work/rabbitmq.new" "$work/rabbitmq"
)

# Ends the script once a run has the fingerprint.
look_for() { # FINGERPRINT OPTION...
  wanted=$1
  shift
  ./assay run "$@" --seed "$seed" --nodes 3 --json | python3 -c '
import json, sys
found = json.load(sys.stdin).get("fingerprints", [])
print("== expected", sys.argv[1], "found", found)
sys.exit(not any(sys.argv[1] in name for name in found))' "$wanted" && exit 0
  status=1
}

status=0
certify() { # OPTION...
  ./assay certify --seed "$seed" ${ASSAY_MAX_TIME:+"--max-time=$ASSAY_MAX_TIME"} "$@"
  found=$?
  echo "== seed $seed, $*: exit code $found"
}

expect_valid() {
  certify "$@"
  [ "$found" = 0 ] || status=1
}

case $store in
  gokv*) build_gokv ;;
  etcd*) unpack_sid etcd ;;
  nats-*) ./assay deps nats && unpack_sid nats ;;
  rabbitmq-*) bootstrap_rabbitmq ;;
esac
prepared=$?
[ "$prepared" = 0 ] || exit 255

if [ "$store" = gokv-bugs ]; then
  for bug in no-barrier lost-as-refused checkpoint-gap cache-kept pool-after-timeout \
    restore-merges delete-absent restore-versions snapshot-live restore-long-line \
    forward-retry bootstrap-wipes; do
    for seed in "$@"; do
      certify --target "$work/gokv/gokv.json" --set "gokv.bug=$bug" --fail-fast
      [ "$found" = 0 ] || break
    done
    [ "$found" = 1 ] || status=1
  done
  exit $status
fi

for seed in "$@"; do
  case $store in
    gokv) expect_valid --target "$work/gokv/gokv.json" --known-failures "$data/gokv/known.json" ;;
    etcd)
      expect_valid --target etcd --set "$etcd" \
        --profile "$data/etcd/profile.json" --known-failures "$data/etcd/known.json"
      ;;
    etcd-failed-sync) look_for tocommit "$spec" --set "$etcd" ;;
    etcd-divergence) look_for api/revision --target etcd --set "$etcd" --workload api --nemesis none --time-limit 10s ;;
    etcd-early-expiry)
      look_for lease/early-expiry --target etcd --set "$etcd" --workload lease --nemesis pause:leader \
        --fault-duration 3s --nemesis-interval 4s
      ;;
    nats-slow-log-repair) look_for unavailable "$spec" --set "nats.server=$work/nats/usr/sbin/nats-server" ;;
    rabbitmq-new-queue) look_for queue/lost "$spec" --set "rabbitmq.image=$work/rabbitmq" ;;
    *) expect_valid --target "$store" ;;
  esac
done
exit $status
