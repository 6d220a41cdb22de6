#!/bin/sh
# with_slurm.sh COMMAND...: runs the command against a private Slurm cluster, and exits as it does.
#
# The nodes n1 to n3 have two nominal CPUs each. Everything runs in network, mount and PID namespaces
# of its own, so nothing listens on the host and nothing outlives the command. Requires root.
# The command finds the logs in $TEST_SLURM. `kill -KILL $(cat $TEST_SLURM/n2.pid)` takes down the
# node n2: its slurmd and its tasks.
set -eu
PATH=$PATH:/usr/sbin:/sbin

# Unlike `unshare --mount-proc` alone, this also works in a chroot, where / is no mount point.
isolate() {
  exec setpriv --pdeathsig KILL \
    unshare --net --mount --propagation unchanged --uts --pid --kill-child --mount-proc "$@"
}

await() {
  limit=$(($(date +%s) + 30))
  until "$@" >/dev/null 2>&1; do
    if [ "$(date +%s)" -gt "$limit" ]; then
      echo "with_slurm.sh: timed out waiting for: $*" >&2
      tail "$TEST_SLURM"/*.log >&2
      exit 255
    fi
    sleep 0.05
  done
}

all_idle() { [ "$(timeout 2 sinfo --noheader --format='%D %t')" = '3 idle' ]; }

write_configuration() {
  # The plugin for cgroup v2 needs systemd. This one loads anywhere, and nothing below uses it.
  echo CgroupPlugin=cgroup/v1 >"$TEST_SLURM/cgroup.conf"
  cat >"$SLURM_CONF" <<END
ClusterName=assay
SlurmctldHost=controller(192.0.2.10)
SlurmUser=root
AuthInfo=socket=$TEST_SLURM/munge.socket
StateSaveLocation=$TEST_SLURM/state
SlurmdSpoolDir=$TEST_SLURM/spool-%n
SlurmctldPidFile=$TEST_SLURM/slurmctld.pid
SlurmdPidFile=$TEST_SLURM/slurmd-%n.pid
MailProg=/bin/true
MpiDefault=none
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=sched_interval=1,batch_sched_delay=0
SlurmdParameters=config_overrides
SlurmdTimeout=10
NodeName=n[1-3] NodeAddr=192.0.2.[1-3] CPUs=2
PartitionName=test Nodes=ALL Default=YES
END
}

run_node() {
  hostname "n$1"
  ip link set lo up
  touch "$TEST_SLURM/n$1.isolated"
  await ip address add "192.0.2.$1/24" dev eth0
  ip link set eth0 up
  slurmd -D -N "n$1" &
  sleep infinity # this shell is the node's init: tasks outlive a killed slurmd, as on a real node
}

run_cluster() {
  export SLURM_CONF="$TEST_SLURM/slurm.conf"
  write_configuration
  hostname controller
  ip link set lo up
  ip link add switch type bridge
  ip address add 192.0.2.10/24 dev switch
  ip link set switch up
  mungekey --create --keyfile="$TEST_SLURM/munge.key"
  munged --foreground --force --key-file="$TEST_SLURM/munge.key" --socket="$TEST_SLURM/munge.socket" \
    --pid-file="$TEST_SLURM/munge.pid" --seed-file="$TEST_SLURM/munge.seed" >"$TEST_SLURM/munge.log" 2>&1 &
  await test -S "$TEST_SLURM/munge.socket"
  slurmctld -D >"$TEST_SLURM/controller.log" 2>&1 &
  for n in 1 2 3; do
    isolate "$0" --node $n >"$TEST_SLURM/n$n.log" 2>&1 &
    echo $! >"$TEST_SLURM/n$n.pid"
    await test -e "$TEST_SLURM/n$n.isolated"
    ip link add "n$n" up master switch type veth peer name eth0 netns $!
  done
  await all_idle
  "$@"
}

case ${1:?usage: with_slurm.sh COMMAND...} in
  --node) run_node "$2" ;;
  --cluster) shift && run_cluster "$@" ;;
  *)
    TEST_SLURM=$(mktemp -d)
    export TEST_SLURM
    trap 'rm -rf "$TEST_SLURM"' EXIT
    trap 'kill -KILL $!; exit 130' INT TERM
    isolate env --default-signal "$0" --cluster "$@" &
    wait $!
    ;;
esac
