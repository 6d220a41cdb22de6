#!/bin/sh
# package_test.sh BUILD: both packages are complete, and the tarball runs from a path with a space.
set -eux
root=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

"$root/cmake/package.sh" "$1" "$work"
test "$(sha256sum --check SHA256SUMS | grep -c OK)" = 2
dpkg-deb --field assay_*.deb Depends | grep -x 'iproute2, nftables, iptables'
dpkg-deb --extract assay_*.deb deb
mkdir 'my tools'
tar -C 'my tools' --strip-components=1 -xzf assay-*.tar.gz

for prefix in deb/usr 'my tools'; do
  "$prefix/bin/assay" --version | grep '^assay [0-9]'
  "$prefix/bin/assay" list targets | grep 'zookeeper.reads'
  grep -q certify "$prefix/share/man/man1/assay.1"
  bash -c '. "$0" && complete -p assay' "$prefix/share/bash-completion/completions/assay"
  test -f "$prefix/share/assay/examples/copies/copies.json"
  test -f "$prefix/share/assay/examples/ci/gitlab-ci.yml"
  diff -r "$root/docs" "$prefix/share/doc/assay/docs"
  PYTHONPATH=$root/harness/e2e python3 -Bc 'import docs_test as d, sys; sys.exit(d.broken_links(d.Path(sys.argv[1])) or 0)' \
    "$work/$prefix/share/doc/assay"
  test -f "$prefix/lib/cmake/assay/assay-config.cmake"
  # Only at the start of a path: the clone may be /assay.
  if grep -rF -e "\"$root" -e ";$root" -e ":$root" -e /usr/lib "$prefix/lib/cmake"; then exit 1; fi
done

for program in 'my tools'/bin/*; do
  if readelf --dynamic "$program" | grep NEEDED; then exit 1; fi
done
'my tools/bin/assay' run --nodes 3 --nemesis none --time-limit 2s --expect valid

sed -n 's/^\(checkers[^ ]*\).*/#include "\1"/p' "$root/cmake/installed_headers.txt" >headers.cc
test "$(wc -l <headers.cc)" = "$(find 'my tools/include' -type f | wc -l)"
c++ -std=c++20 -fsyntax-only -I 'my tools/include/assay' headers.cc
