#!/bin/sh
# cgroup_v2_vm.sh ASSAY KERNEL: in a virtual machine with only cgroup v2, laid out as in a container,
# the faults that need cgroups take effect, and the container's group is afterwards as it was.
# KERNEL is an unpacked Debian linux-image package. Needs qemu-system-x86, busybox-static, kmod and cpio.
# The guest has no network, and sees this machine's files read-only.
set -eu

state() {
  (cd /sys/fs/cgroup && cat cgroup.type cgroup.subtree_control && find . -type d && cat /proc/self/cgroup)
}

restored() { # AFTER
  [ "$(state)" = "$before" ] || { echo "changed after $1: $(state)"; exit 1; }
}

in_container() {
  umount /sys/fs/cgroup && mount -t cgroup2 none /sys/fs/cgroup
  cd /run
  # Reading programs from the host for the first time is slower than the agent's handshake allows.
  { nft --version; iptables --version; ip -V; ss -V; cat "${1%/*}/assay-agent" "${1%/*}/assay-raft"; } >/dev/null
  before=$(state)
  "$1" doctor | tee /dev/stderr | grep 'works.*freezer (v2), cpu (v2), memory (v2)'
  restored doctor
  for fault in freeze starve memory-limit; do
    net=private
    [ $fault != starve ] || net=host  # where the agent moves the container's processes itself
    "$1" run --nodes 1 --net $net --nemesis $fault --rate 50 --time-limit 6s --min-faults 1 --value-bytes 65536 --expect valid
    restored $fault
  done
  "$1" run --nodes 1 --nemesis freeze --time-limit 60s -q &
  until [ -d /sys/fs/cgroup/assay-evicted ]; do sleep 0.1; done
  kill -s KILL $!
  timeout 60 sh -c 'while [ -d /sys/fs/cgroup/assay-evicted ]; do sleep 0.1; done'
  restored SIGKILL
  echo "cgroup v2: passed"
}

if [ "$1" = --in-container ]; then
  in_container "$2"
  exit
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
kernel=$(echo "$2"/boot/vmlinuz-*)
release=${kernel##*/vmlinuz-}
mkdir "$work/initrd" "$work/initrd/host"
cp "$(command -v busybox)" "$work/initrd"
depmod -b "$2" "$release"
modprobe -d "$2" -S "$release" -a --show-depends virtio_pci 9pnet_virtio 9p crc32c_generic nf_tables veth bridge |
  awk '$1 == "insmod" && !seen[$2]++ { print $2 }' >"$work/modules"
xargs cp -t "$work/initrd" <"$work/modules"
cat >"$work/initrd/init" <<EOF
#!/busybox sh
$(sed 's|.*/|/busybox insmod /|' "$work/modules")
/busybox mount -t 9p -o trans=virtio,ro,cache=loose,msize=512000 host /host
exec /busybox switch_root /host /bin/sh -c '
  export PATH=/usr/sbin:/usr/bin TMPDIR=/run
  mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t devtmpfs dev /dev; mount -t tmpfs run /run
  mount -t cgroup2 none /sys/fs/cgroup; ip link set lo up
  echo +cpu +memory >/sys/fs/cgroup/cgroup.subtree_control
  mkdir /sys/fs/cgroup/container; echo \$\$ >/sys/fs/cgroup/container/cgroup.procs
  unshare --cgroup --mount $(realpath "$0") --in-container $(realpath "$1")'
EOF
chmod +x "$work/initrd/init"
(cd "$work/initrd" && find . | cpio --quiet -o -H newc) >"$work/initrd.img"
timeout 600 qemu-system-x86_64 -m 2G -smp 2 -nographic -no-reboot -nic none -kernel "$kernel" -initrd "$work/initrd.img" \
  -append 'console=ttyS0 loglevel=0 panic=-1 cgroup_no_v1=all' \
  -virtfs local,path=/,mount_tag=host,security_model=none,readonly=on,multidevs=remap </dev/null | tee "$work/log"
grep -q 'cgroup v2: passed' "$work/log"
