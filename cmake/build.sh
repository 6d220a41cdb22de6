#!/bin/sh
# build.sh ROOT TARGET…: configures where that is due, and builds into ROOT/build/release. One at a
# time: a second one waits. Tells how far it is when it takes long; all else is in build.log. Exit
# code 255 when it fails.
set -u
root=$1
shift
build=$root/build/release
log=$build/build.log

fail() { echo "assay: $1" >&2; exit 255; }
. "$root/cmake/progress.sh"

mkdir -p "$build" 2>/dev/null && command exec 9>"$build/.lock" || fail "cannot write to $build"
if command -v flock >/dev/null 2>&1 && ! flock -n 9; then
  echo "assay: another build of $build is under way; waiting for it" >&2
  waiting() { echo "still waiting for that build"; }
  with_progress waiting flock 9
fi
# A folder that was copied or moved builds what it was configured for, elsewhere.
home=$(sed -n 's/^CMAKE_HOME_DIRECTORY:INTERNAL=//p' "$build/CMakeCache.txt" 2>/dev/null)
if [ -n "$home" ] && ! [ "$home" -ef "$root" ]; then
  rm -rf "$build/CMakeCache.txt" "$build/CMakeFiles" "$build/build.ninja"
fi
# A build that was configured before GoogleTest was installed has no tests.
case " $* " in *" tier1 "* | *" tests "*)
  grep -qs '^GTest_DIR:PATH=/' "$build/CMakeCache.txt" || rm -f "$build/build.ninja" ;;
esac

configure() {
  if [ ! -f "$build/build.ninja" ] || [ "$root/packages.txt" -nt "$build/build.ninja" ]; then
    (cd "$root" && cmake --preset release)
  else
    ninja -C "$build" build.ninja
  fi >"$log" 2>&1
}
configuring() { echo "still configuring"; }
with_progress configuring configure ||
  { tail -n 20 "$log" >&2; fail "configuration failed (see $log); the Containerfile needs nothing of this system"; }

export NINJA_STATUS='[%f/%t] '
# Under its own name, a dry run would end at the check whether to configure again.
echo 'include build.ninja' >"$build/configured.ninja"
ninja -C "$build" -f configured.ninja -n "$@" 2>&1 | weigh_steps "$root" "$build" >"$build/steps"

compile() { cmake --build "$build" --target "$@" -- -f configured.ninja >"$log" 2>&1 9>&-; }
compiling() { build_progress "$build/steps" "$log" "$1"; }
compiling 0 | sed 's/^/assay: /' >&2
with_progress compiling compile "$@" && exit 0
grep -m1 -A12 -E 'FAILED|error' "$log" >&2
fail "the build failed (see $log)"
