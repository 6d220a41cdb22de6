#!/bin/sh
# What takes too long for every commit. Needs root (users, mounts); results/runs keeps what was found.
# Every part is run whatever the others say; the exit code is 1 when any of them failed.
# nightly.sh [GROUP…] runs only those groups, so that each fits the time limit of one CI job.
set -u
root=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd) || exit 255
cd "$root" || exit 255
bin=build/release/bin
published=harness/e2e/published/benchmark.py
failed=
part() { # NAME COMMAND…
  name=$1
  shift
  echo "== $name: $*"
  if "$@"; then echo "== $name: passed"; else failed="$failed $name"; echo "== $name: FAILED"; return 1; fi
}

tests() { # PROGRAM FILTER: a filter that finds nothing is a failure too
  "$bin/$1" --gtest_filter="$2" --gtest_list_tests | grep -q '^  ' && "$bin/$1" --gtest_filter="$2" --gtest_brief=1
}

mostly_valid() { # SERIES…: up to a tenth of random runs may exercise too little
  "$@" --json | python3 -c '
import json, sys
series = json.load(sys.stdin)
counts = series["verdicts"]
print(counts)
sys.exit(series["exit_code"] not in (0, 4) or counts.get("valid", 0) <= 9 * counts.get("vacuous", 0))'
}

correct() { # STORE CERTIFY…: no false alarm, also with time for every test case
  store=$1
  shift
  for seed in 1 2; do part "correct-$store-$seed" "$@" --seed $seed; done
  part "correct-$store-in-full" "$@" --seed 3 --max-time 1h
}

certify_etcd() { # OPTION…: Debian sid's release, apart from its documented findings
  options=$($published options etcd-sid) || return
  ./assay certify $options --profile harness/e2e/testdata/etcd/profile.json --known-failures harness/e2e/testdata/etcd/known.json "$@"
}

[ $# -gt 0 ] || set -- tests series hosts certify calibrate fuzz systems verdicts findings
./assay deps && ./assay build || exit 255
for group in "$@"; do
  case $group in
    tests)
      part test ./assay test --all
      export ASSAY_HISTORIES=20000000 ASSAY_KILL_MOMENTS=10
      part seeds-10000 mostly_valid $bin/assay run --backend sim --swarm --seeds 1..10000 --jobs 2 --rate 50 --time-limit 20s --compress -q
      part histories tests checkers_test '*AgreesWithBruteForce*'
      part versions tests checkers_test '*VersionedBruteForce*:*WatchBruteForce*'
      part benches cmake --build build/release --target benches
      part mutants python3 harness/e2e/mutants.py . 200000
      part kill-matrix tests harness_e2e_system_test '*KillMatrix*'
      ASSAY_KILL_MOMENTS=20 part hosts tests harness_e2e_test '*HostsRun*'
      ;;
    series)
      part healthy $bin/assay run --time-limit 20s --seeds 1..20 --expect valid
      part healthy-long $bin/assay run --time-limit 60s --seeds 1..3 --expect valid
      part versioned $bin/assay run --workload cas-versioned --time-limit 20s --seeds 1..10 --expect valid
      part canary-local-reads $bin/assay run --set raft.local-reads=true --time-limit 30s --seeds 1..10 --expect invalid
      part canary-early-ack $bin/assay run --set raft.early-ack=true --nemesis partition:leader --nemesis-interval 4s --fault-duration 2s --time-limit 30s --seeds 1..10 --expect invalid
      part canary-buffered-ack $bin/assay run --set raft.buffered-ack=true --nemesis kill:all --nemesis-interval 3s --fault-duration 1s --time-limit 30s --seeds 1..10 --expect invalid
      for switch in stale-reads lost-writes blind-cas; do
        part "memory-$switch" $bin/assay run --target memory --set "memory.$switch=200" --time-limit 20s --seeds 1..10 --expect invalid
      done
      part swarm $bin/assay run --swarm --seeds 1..20 --expect valid
      part swarm-loopback $bin/assay run --swarm --net loopback --seeds 1..10 --expect valid
      part certify-loopback $bin/assay certify --target raft --profile quick --net loopback
      part power-loss $bin/assay run --nemesis power-loss:minority,power-loss:all --set power-loss.names=posix --time-limit 20s --seeds 1..20 --expect valid
      part canary-unsynced-ack $bin/assay run --set raft.unsynced-ack=true --nemesis power-loss:all --time-limit 20s --seeds 1..10 --expect invalid
      ;;
    hosts)
      if part lab $bin/assay lab up --name nightly -o "$root/build/nightly-lab.json"; then
        on_lab="--hosts $root/build/nightly-lab.json"
        part hosts-healthy $bin/assay run $on_lab --nemesis partition,pause,kill --time-limit 60s --seeds 1..3 --expect valid
        part hosts-links $bin/assay run $on_lab --nemesis delay,loss,reset,disconnect --time-limit 30s --seeds 1..3 --expect valid
        part hosts-power-loss $bin/assay run $on_lab --nemesis power-loss --time-limit 30s --seeds 1..3 --expect valid
        part hosts-certify $bin/assay certify --target raft --profile quick $on_lab
        part hosts-etcd $bin/assay run $on_lab --target etcd --nodes 3 --nemesis partition,kill --time-limit 30s --seeds 1..5 --expect valid
        part hosts-etcd-serializable $bin/assay run $on_lab --target etcd --nodes 3 --nemesis partition,kill --set etcd.serializable-reads=true --time-limit 30s --seeds 1..5 --expect invalid
      fi
      $bin/assay lab down --name nightly
      ;;
    certify)
      part experiments $bin/assay experiment --all
      part designs $bin/assay certify --target naive
      part release $bin/assay certify --target raft --profile release
      ;;
    verdicts)
      part oracle env ASSAY_ORACLE_SEEDS=1..2000 ./assay test -R 'VerdictOracle|PlanningProperties'
      part oracle-mutants harness/testing/oracle/mutants.py
      correct raft ./assay certify --target raft
      correct gokv harness/e2e/testdata/gokv/certify.sh correct
      correct postgres ./assay certify --target postgres
      correct etcd certify_etcd
      part gokv-bugs harness/e2e/testdata/gokv/certify.sh bugs $(seq 9)
      ;;
    findings)
      part findings $published aim rabbitmq-sid etcd-sid nats-sid
      ;;
    calibrate)
      # A little below the figure in the README: the rarest bugs depend on the seed and the machine.
      part calibrate ./assay calibrate --min-found 66
      ;;
    fuzz)
      part fuzz harness/e2e/fuzz.sh "$root" 600
      ;;
    systems)
      kernel=$root/build/kernel
      mkdir -p "$kernel" && ./assay package &&
        apt-get install -y --no-install-recommends qemu-system-x86 busybox-static kmod cpio &&
        (cd "$kernel" && apt-get download "$(apt-cache depends linux-image-amd64 | awk '/Depends/ { print $2 }')" &&
          dpkg-deb --extract linux-image-*.deb .) || exit 255
      for release in bullseye bookworm trixie; do part "packages-$release" cmake/try_debian.sh $release build/packages; done
      part trixie cmake/try_debian.sh trixie
      part cgroup-v2 harness/e2e/cgroup_v2_vm.sh $bin/assay-static "$kernel"
      ;;
    *)
      echo "nightly.sh: expected tests, series, hosts, certify, calibrate, fuzz, systems, verdicts or findings, found $group" >&2
      exit 254
      ;;
  esac
done

[ -z "$failed" ] && exit 0
echo "failed:$failed"
exit 1
