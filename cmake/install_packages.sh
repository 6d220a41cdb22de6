#!/bin/sh
# install_packages.sh PACKAGE...: installs Debian packages so that none of their services starts, now or at boot.
# It takes them as in a Depends field, so that apt chooses among "a | b" once it has current package lists.
# Without packages, it only repairs what a killed installation left. Needs root; apt's output goes to standard output.
#
# Debian's maintainer scripts ask policy-rc.d before they start a service, but enable it without asking. So the policy
# refuses everything while dpkg runs, and the services of the new packages are disabled afterwards. A journal names
# those packages until that is done.
set -u
system=${DPKG_ROOT-}  # as for Debian's own helpers; the tests use a scratch directory
policy=$system/usr/sbin/policy-rc.d
journal=$system/var/lib/assay-installing
mark='# Written by ./assay while it installs packages. The next ./assay removes it.'
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
export NEEDRESTART_SUSPEND=1  # its apt hook restarts services that were there before

apt_get() { apt-get -y --no-install-recommends "$@" </dev/null 2>&1; }

status_of() { dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null; }

services_of() { # the unit files and init scripts of a package
  dpkg-query -L "$1" 2>/dev/null | grep -E '^((/usr)?/lib/systemd/(system|user)/[^/]+\.[a-z]+|/etc/init\.d/[^/]+)$'
}

journaled() { sed -n "s/^$1 //p" "$journal"; }

policy_is_ours() { grep -qsxF "$mark" "$policy"; }

forbid_starts() {
  policy_is_ours && return 0
  printf '#!/bin/sh\n%s\nexit 101\n' "$mark" >"$policy.assay" && chmod 755 "$policy.assay" || return
  # The machine's own policy may allow starts. A hard link keeps it, even if it is a symbolic link.
  if [ -e "$policy" ] || [ -L "$policy" ]; then
    rm -f "$policy.before-assay" && ln -P "$policy" "$policy.before-assay" || return
  fi
  mv -f "$policy.assay" "$policy"
}

restore_policy() {
  if ! policy_is_ours; then
    rm -f "$policy.assay" "$policy.before-assay"
  elif [ -e "$policy.before-assay" ] || [ -L "$policy.before-assay" ]; then
    mv -f "$policy.before-assay" "$policy"
  else
    rm -f "$policy"
  fi
}

# deb-systemd-helper and update-rc.d take the result for the administrator's choice, so upgrades keep it.
disable_service() {
  name=${1##*/}
  case $1 in
    /etc/init.d/*)
      for link in "$system"/etc/rc[S2345].d/S[0-9][0-9]"$name"; do
        [ ! -L "$link" ] || update-rc.d "$name" disable || return
      done
      ;;
    *) [ ! -d "$system/etc/systemd" ] || find "$system/etc/systemd" -type l -lname "*/$name" -delete ;;
  esac
}

disable_new_services() {
  failed=0
  for package in $(journaled package); do
    for service in $(services_of "$package"); do
      disable_service "$service" || failed=1
    done
  done
  # An older postgresql.service, which stays enabled, starts every cluster that says "auto".
  for cluster in $(journaled cluster); do
    [ ! -f "$system$cluster/start.conf" ] || sed -i 's/^auto\b/manual/' "$system$cluster/start.conf" || failed=1
  done
  [ ! -d "$system/run/systemd/system" ] || systemctl daemon-reload
  return $failed
}

# A package that dpkg has yet to configure would enable its services then, so it keeps the journal.
all_configured() {
  for package in $(journaled package); do
    case $(status_of "$package") in half-* | unpacked) return 1 ;; esac
  done
}

finish_dpkg() {
  all_configured && return 0
  dpkg --configure --pending </dev/null || apt_get install --fix-broken --no-remove
}

guarded() { # COMMAND...
  trap : HUP INT TERM  # the shell runs a trap only after the command, and then goes on to clean up
  forbid_starts && "$@"
  status=$?
  trap '' HUP INT TERM
  if disable_new_services; then disabled=true; else disabled=false status=1; fi
  restore_policy || return
  if $disabled && all_configured; then rm -f "$journal"; fi
  return $status
}

# Runs `guarded` in a session of its own: an interrupted dpkg leaves packages that the next apt command would start.
uninterrupted() {
  setsid -w "$0" --guarded "$@" 2>&1 &
  worker=$!
  interrupted=false
  trap 'interrupted=true; echo "assay: waiting for dpkg to finish" >&2' HUP INT TERM
  while wait $worker; status=$?; kill -0 $worker 2>/dev/null; do :; done
  trap - HUP INT TERM
  if $interrupted; then exit 130; fi
  return $status
}

refuse_to_remove_services() { # APT'S SIMULATION
  for package in $(echo "$1" | awk '$1 == "Remv" { print $2 }'); do
    if services_of "$package" >/dev/null; then
      echo "apt would remove $package, which has a service. Remove it yourself, or use another machine."
      return 1
    fi
  done
}

write_journal() { # APT'S SIMULATION, where an upgrade has its old version in brackets
  for package in $(echo "$1" | awk '$1 == "Inst" && $3 !~ /^\[/ { print $2 }'); do
    echo "package $package"
    case $package in postgresql-[0-9]*)
      cluster=/etc/postgresql/${package#postgresql-}/main
      [ -e "$system$cluster" ] || echo "cluster $cluster"
      ;;
    esac
  done >>"$journal" && sync "$journal"
}

if [ "${1-}" = --guarded ]; then
  shift
  guarded "$@"
  exit
fi

# One installation at a time. apt inherits the lock, so it lasts even if this script is killed.
exec 9<"$system/var/lib/dpkg" && flock 9 || exit
[ ! -e "$journal" ] || uninterrupted finish_dpkg || exit
[ $# -gt 0 ] || exit 0

apt-get update </dev/null 2>&1 || exit
simulation=$(apt_get satisfy --simulate "$@") || { echo "$simulation"; exit 1; }
refuse_to_remove_services "$simulation" || exit
apt_get satisfy --download-only "$@" || exit
write_journal "$simulation" || exit
uninterrupted apt_get satisfy "$@"
