#!/bin/sh
# try_debian.sh RELEASE [PACKAGES]: tries this checkout on a minimal Debian, such as trixie or sid.
# One system runs the README's commands and the Containerfile's first stage. Another, without a
# compiler, runs its second stage and gets a verdict from both packages. Given a folder with the
# PACKAGES of `./assay package`, only the second system runs.
# Needs root. ROOTS names a folder that keeps the systems for the next time.
set -eu
source=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
refuse() { echo "try_debian.sh: $1" >&2; exit 254; }
case $#,${1-} in
  *,*[!a-z]* | *, | [!12]*) refuse "expected a Debian release such as trixie, and optionally a folder of packages, found '$*'" ;;
esac
release=$1 packages=${2-}
[ "$(id -u)" = 0 ] || refuse "expected root, found $(id -un)"
[ -z "$packages" ] || [ -f "$packages/SHA256SUMS" ] || refuse "$packages: expected the output of ./assay package, found no SHA256SUMS"
"$source/assay" deps --groups minimal-systems
[ -e "/usr/share/debootstrap/scripts/$release" ] || refuse "expected a release that debootstrap knows, found $release"
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
trap 'exit 130' INT TERM HUP
mkdir -p "${ROOTS:=$work}"
roots=$(realpath "$ROOTS")

use_system() { # NAME
  minimal=$roots/$release system=$roots/$release-$1
  if [ ! -d "$minimal" ]; then
    echo "== installing a minimal $release"
    unshare --mount debootstrap --variant=minbase "$release" "$work/new" >"$work/log" 2>&1 ||
      { tail "$work/log" >&2; exit 255; }
    printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$work/new/usr/sbin/policy-rc.d" # as in images
    echo '127.0.0.1 localhost' >"$work/new/etc/hosts"
    apt-config dump Acquire::http Acquire::https Acquire::Check-Valid-Until >"$work/new/etc/apt/apt.conf.d/host"
    mv "$work/new" "$minimal"
  fi
  [ -d "$system" ] || cp -a "$minimal" "$system"
}

# pivot_root, because a chroot may not have user namespaces. Mounts and processes end with the command.
inside() { # COMMAND
  echo "== $release: $1"
  started=$(date +%s)
  # shellcheck disable=SC2016
  unshare --mount --pid --kill-child sh -euc '
    mount --bind "$0" "$0"; cd "$0"
    mount -t proc proc proc; mount --rbind /dev dev; mount --rbind /sys sys
    pivot_root . mnt; umount --lazy /mnt
    env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin sh -euc "$1"
    exit' "$system" "$1"
  echo "== passed in $(($(date +%s) - started)) s"
}

stage() { # NUMBER: the RUN steps of that stage of the Containerfile
  inside "$(awk -v wanted="$1" '/^FROM/ { stage++ }
    stage == wanted && (sub(/^RUN /, "") || continued) { print; continued = /\\$/ }' "$source/Containerfile")"
}

if [ -z "$packages" ]; then
  use_system build
  mkdir -p "$system/src"
  find "$system/src" -mindepth 1 -maxdepth 1 ! -name build -exec rm -rf {} +
  sed 's/^/./' "$source/.dockerignore" | tar -C "$source" --exclude-from=- -c . | tar -C "$system/src" -x
  inside 'cd /src && ./assay certify --target raft'
  stage 1
  inside 'cd /src && ./assay test --budget'
  packages=$system/src/build/packages
fi

rm -rf --one-file-system "$roots/$release-run"
use_system run
cp "$packages"/assay_*.deb "$packages"/assay-*.tar.gz "$system/tmp"
# First alone, to show that the package declares all that it needs.
inside 'cd /tmp && tar -xzf assay-*.tar.gz && DEBIAN_FRONTEND=noninteractive apt-get install -qqy ./assay_*.deb >/dev/null && ! command -v cc'
for assay in assay '/tmp/assay-*/bin/assay'; do
  inside "timeout 60 $assay run --net private --nodes 3 --time-limit 3s --expect valid -q"
done
stage 2
