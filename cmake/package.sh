#!/bin/sh
# package.sh BUILD OUT: writes a .deb and a relocatable tarball of a finished build, and their checksums, into OUT.
# All their programs are static, so that they do not depend on the system that built them.
set -eu
umask 022
build=$1
out=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; exit 1; }; }

version=$("$build/bin/assay-agent" --version)
name=assay-$version-linux-$(uname -m)
quietly cmake --install "$build" --prefix "$work/$name" --strip
install "$build/bin/assay-static" "$work/$name/bin/assay"
mkdir -p "$out"
tar -C "$work" --owner=0 --group=0 -czf "$out/$name.tar.gz" "$name"
echo "$out/$name.tar.gz"

architecture=$(dpkg --print-architecture)
mkdir -p "$work/deb/DEBIAN"
mv "$work/$name" "$work/deb/usr"
cat >"$work/deb/DEBIAN/control" <<EOF
Package: assay
Version: $version
Architecture: $architecture
Maintainer: The Assay maintainers
Section: devel
Priority: optional
Installed-Size: $(du -sk "$work/deb/usr" | cut -f 1)
Depends: iproute2, nftables, iptables
Recommends: libfaketime
Suggests: skopeo, umoci, python3, openssh-client, openssh-server, etcd-server, redis-server, redis-sentinel,
 zookeeper, python3-kazoo, postgresql, python3-psycopg2, mariadb-server, python3-mysqldb
Description: Jepsen-style correctness harness for distributed stores
 Starts a cluster, runs concurrent clients while injecting faults, and checks
 the recorded history.
EOF
# Debian 11 cannot read zstd, which is the default on Ubuntu.
quietly dpkg-deb --root-owner-group -Zgzip --build "$work/deb" "$out/assay_${version}_$architecture.deb"
echo "$out/assay_${version}_$architecture.deb"

cd "$out"
sha256sum "$name.tar.gz" "assay_${version}_$architecture.deb" >SHA256SUMS
