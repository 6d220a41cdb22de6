#!/bin/sh
# portability_test.sh PACKAGES SUITE...: both packages give a verdict on a minimal Debian of each
# suite. Needs root and debootstrap. ROOTS names a folder that keeps the systems for the next time.
set -eu
packages=$1
shift
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

for suite in "$@"; do
  root=${ROOTS:-$work}/root-$suite
  [ -d "$root" ] || debootstrap --variant=minbase "$suite" "$root" >"$work/log"
  cp "$packages"/assay_*.deb "$packages"/assay-*.tar.gz "$root/tmp"
  # shellcheck disable=SC2016
  unshare --mount sh -euc '
    mount --bind "$0" "$0" && mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev"
    exec chroot "$0" sh -euc "$1"' "$root" '
    cd /tmp
    DEBIAN_FRONTEND=noninteractive apt-get install -y --reinstall ./assay_*.deb >log 2>&1 || { cat log; exit 1; }
    if command -v cc; then exit 1; fi
    tar -xzf assay-*.tar.gz
    for assay in assay ./assay-*/bin/assay; do
      started=$(date +%s)
      timeout 60 "$assay" run --net private --nodes 3 --time-limit 3s --expect valid -q
      echo "Debian $(cat /etc/debian_version), $assay: VALID in $(($(date +%s) - started)) s"
    done'
done
