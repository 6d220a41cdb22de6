#!/bin/sh
# package.sh BUILD OUT: writes a .deb and a relocatable tarball of a finished build into OUT.
set -eu
umask 022
build=$1
out=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; exit 1; }; }

name=assay-$("$build/bin/assay-agent" --version)-linux-$(uname -m)
quietly cmake --install "$build" --prefix "$work/$name" --strip
# The tarball brings every library except the C and C++ runtimes, which must match the system's.
mkdir -p "$work/$name/lib/assay" "$out"
ldd "$build/bin/assay" | sed -n 's/.* => \(.*\) (0x.*/\1/p' |
  grep -Ev '/lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+)\.so' |
  xargs -d '\n' cp -L -t "$work/$name/lib/assay"
tar -C "$work" --owner=0 --group=0 -czf "$out/$name.tar.gz" "$name"
echo "$out/$name.tar.gz"

quietly cpack --config "$build/CPackConfig.cmake" -B "$work/deb"
cp "$work"/deb/*.deb "$out"
echo "$out/$(basename "$work"/deb/*.deb)"
