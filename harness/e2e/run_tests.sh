#!/bin/sh
# The test suite: `./assay test [--tier N | --all] [--budget] [arguments of ctest]`. It builds and
# installs what the selected tests need; test_labels.txt has their tiers and packages.
# --budget prints the time taken. Exits 255 when the build fails.
set -u
root=$1
shift
build=$root/build/release
list=$root/harness/e2e/test_labels.txt
log=$build/Testing/Temporary/LastTest.log
. "$root/cmake/progress.sh"

bad_tier() { echo "assay: --tier: expected 1, 2 or 3, found ${1:-nothing}" >&2; exit 254; }

tiers=
default_tiers=1
budget=
previous=
for argument in "$@"; do
  shift
  case $previous,$argument in
    --tier,[123] | *,--tier=[123]) tiers=$tiers${argument#*=} ;;
    --tier,* | *,--tier=*) bad_tier "${argument#*=}" ;;
    *,--tier) ;;
    *,--all) tiers=123 ;;
    *,--budget) budget=1 ;;
    *,-[RLI]* | *,--tests-* | *,--label-regex* | *,--rerun-failed)
      [ "$argument" = -LE ] || default_tiers=12
      set -- "$@" "$argument"
      ;;
    *) set -- "$@" "$argument" ;;
  esac
  previous=$argument
done
[ "$previous" != --tier ] || bad_tier ""
tiers=${tiers:-$default_tiers}

test_names() { ctest --test-dir "$build" --show-only "$@" | sed -n 's/^ *Test *#[0-9]*: //p'; }
minutes_since() { set -- $(($(date +%s) - $1)); echo "$(($1 / 60)) min $(($1 % 60)) s"; }

# A mistake in the labels must not drop a test without a word.
check_labels() {
  test_names >"$build/test_names"
  grep '^[^#[]' "$list" | while read -r pattern; do
    grep -qE "^$pattern" "$build/test_names" || printf 'no test matches %s\n' "$pattern"
  done
  test_names -LE '^tier[123]$' | sed 's/$/ has no tier/'
}

# ctest names the skipped tests, but not the reasons.
print_skips() {
  awk '/: Skipped$/ { getline; count[$0]++ }
       END { for (why in count) printf "assay: skipped %d: %s\n", count[why], why }' "$log" | sort -k 4 >&2
}

started=$(date +%s)
"$root/assay" deps --groups build run test || exit
for argument in "$@"; do # older releases of ctest ignore a mistyped option
  case $argument in --*)
    ctest --help | grep -qF -e "${argument%%=*}" ||
      echo "assay: warning: expected --tier, --all, --budget or an option of ctest, found $argument" >&2 ;;
  esac
done
if [ "$tiers" = 1 ]; then
  "$root/cmake/build.sh" "$root" programs tier1 || exit 255
  [ -x "$build/bin/checkers_test" ] || { echo "assay: no unit tests were built: install GoogleTest" >&2; exit 255; }
else
  "$root/cmake/build.sh" "$root" programs tests || exit 255
  mistakes=$(check_labels)
  [ -z "$mistakes" ] || { printf 'assay: %s: %s\n' "$list" "$mistakes" >&2; exit 255; }
fi

labels=$(ctest --test-dir "$build" --print-labels -L "^tier[$tiers]\$" "$@" | sed -n 's/^  //p')
if [ -z "$labels" ] && [ -n "$(test_names "$@")" ]; then
  echo "assay: the matching tests are in another tier: add --all" >&2
fi
set -- -L "^tier[$tiers]\$" "$@"
groups=$(echo "$labels" | sed -n 's/^needs-//p')
[ "$(id -u)" != 0 ] || groups="$groups lab" # only root can run the tests over SSH
case " $* " in *" -N "* | *" --show-only"* | *" --print-labels "*) exec ctest --test-dir "$build" "$@" ;; esac
# shellcheck disable=SC2086
"$root/assay" deps --groups $groups || exit

# Compiling beside the cluster tests would starve them.
if [ "$tiers" != 1 ] && test_names "$@" | grep '^Fuzzers' >/dev/null; then
  echo "assay: building the fuzzers" >&2
  fuzzers() { tail -n 1 "$root/build/fuzz/build.log"; }
  with_progress fuzzers "$root/harness/e2e/fuzz.sh" "$root" --build-only || exit 255
fi
[ -z "$budget" ] || echo "build: $(minutes_since "$started")"
built=$(date +%s)

# Two lanes of cluster tests, which mostly wait, and one for everything else.
ctest --test-dir "$build" --output-on-failure --no-tests=error --parallel 3 "$@"
status=$?
print_skips
# Some CI systems keep only the end of a log.
[ "$status" = 0 ] || grep -a -m 3 -A 12 ': Failure$' "$log" >&2
[ "$tiers" != 1 ] || echo "assay: that was the first tier; CI also runs --tier 2, and --all runs every test" >&2
[ -z "$budget" ] || echo "tests: $(minutes_since "$built") (by label above)"
exit $status
