#!/usr/bin/env bash
# Runs a real Kubernetes cluster with one node, without an image registry. The cluster has its own network, mount,
# process and cgroup namespaces, so it changes nothing on the host except its folder and its cgroups.
set -euo pipefail
self=$(realpath "$0")
programs=${HOLDFAST_KUBERNETES_PROGRAMS:-$HOME/.cache/holdfast-kubernetes}
folder=$(realpath -m "${HOLDFAST_KUBERNETES_FOLDER:-${TMPDIR:-/tmp}/holdfast-kubernetes}")
export PATH=$programs/bin:$PATH:/usr/sbin:/sbin

usage() {
  cat >&2 <<TEXT
Usage: $0 COMMAND
  check               checks that the cluster can run on this machine
  start               starts a cluster and leaves it running
  enter [COMMAND...]  runs a command or a shell that can use kubectl and helm, and can reach pods and Services
  import ARCHIVE...   loads images from archives, such as those of "docker save"
  stop                stops the cluster, and deletes its folder with all volumes and logs
  run COMMAND...      starts a cluster, runs the command as "enter" does, and stops the cluster

HOLDFAST_KUBERNETES_FOLDER names the cluster's folder. Use different folders to run several clusters.
HOLDFAST_KUBERNETES_PROGRAMS names the folder into which .ci/install-kubernetes has installed the programs.
TEXT
  exit 2
}

fail() {
  echo "$*" >&2
  exit 1
}

# Prints the folder that contains the CNI plugins, or nothing.
find_plugins() {
  for candidate in "$programs/cni" /usr/lib/cni /opt/cni/bin; do
    if [ -x "$candidate/host-local" ]; then realpath "$candidate" && return; fi
  done
}

check() {
  [ "$(id -u)" = 0 ] || fail "The Kubernetes test cluster must be started as root."
  local missing=()
  for name in ip unshare nsenter setpriv openssl; do
    command -v "$name" >/dev/null || fail "$name is missing. Install the packages iproute2, util-linux and openssl."
  done
  for name in etcd coredns runc helm kubectl kubelet kube-{apiserver,controller-manager,scheduler,proxy} \
    containerd containerd-shim-runc-v2 ctr nft busybox; do
    command -v "$name" >/dev/null || missing+=("$name")
  done
  [ -n "$(find_plugins)" ] || missing+=("the CNI plugins")
  [ "${#missing[@]}" = 0 ] || fail "The Kubernetes test cluster needs programs that are neither in $programs/bin nor" \
    "in PATH: ${missing[*]}. Run .ci/install-kubernetes to install them from conda-forge and Debian."
}

# Prints the process id of the `unshare` that holds the cluster. Fails if the cluster is not running.
holder() {
  local pid
  pid=$(cat "$folder/pid" 2>/dev/null) && grep -qsF "$folder" "/proc/$pid/cmdline" && echo "$pid"
}

# Creates a child of the current cgroup in every hierarchy, and lists the new folders in the file "cgroups".
create_cgroups() {
  local controllers current parent
  while IFS=: read -r _ controllers current; do
    if [ -n "$controllers" ]; then
      parent=/sys/fs/cgroup/${controllers#name=}$current
    elif [ -d /sys/fs/cgroup/unified ]; then
      parent=/sys/fs/cgroup/unified$current
    else
      # With cgroup v2, a cgroup that has processes cannot pass controllers on to a child.
      parent=/sys/fs/cgroup
    fi
    [ -d "$parent" ] || continue
    mkdir "$parent/holdfast-kubernetes-$$"
    echo "$parent/holdfast-kubernetes-$$" >>"$folder/cgroups"
    # With the default weight, the whole cluster would get the processor time of a single process on a busy machine.
    if [ -e "$parent/cpu.shares" ]; then echo 8192 >"$parent/holdfast-kubernetes-$$/cpu.shares"; fi
    if [ "$controllers" = cpuset ]; then
      for file in cpuset.cpus cpuset.mems; do cat "$parent/$file" >"$parent/holdfast-kubernetes-$$/$file"; done
    fi
  done </proc/self/cgroup
}

# start [PREFIX...] starts the namespaces through the command PREFIX, and waits until pods can run.
start() {
  mkdir -m 700 "$folder"
  mkdir "$folder/logs"
  touch "$folder/cgroups"
  create_cgroups
  setsid "$@" unshare --net --mount --pid --uts --ipc --kill-child --mount-proc \
    "$(dirname "$self")/node.sh" "$folder" "$(find_plugins)" </dev/null >"$folder/logs/node.log" 2>&1 &
  echo $! >"$folder/pid"
  disown
  for _ in $(seq 600); do
    [ -e "$folder/ready" ] && return
    sleep 0.5
    holder >/dev/null || break
  done
  tail -n 8 "$folder"/logs/*.log >&2
  fail "The Kubernetes test cluster did not start. The end of each log is shown above."
}

require_no_cluster() {
  if holder >/dev/null; then fail "A cluster is already running in $folder. Stop it, or use another folder."; fi
  stop
}

stop() {
  [ -e "$folder" ] || return 0
  [ -e "$folder/cgroups" ] || fail "$folder is not the folder of a test cluster, so it was left unchanged."
  local pid
  # When the first process of a PID namespace ends, the kernel kills the others, and their mounts disappear.
  if pid=$(holder); then kill -KILL "$pid"; fi
  while read -r cgroup; do
    for _ in $(seq 300); do
      [ -d "$cgroup" ] || continue 2
      find "$cgroup" -depth -type d -exec rmdir {} + 2>/dev/null || sleep 0.2
    done
    fail "Processes are still running in $cgroup. Run \"$0 stop\" again when they have ended."
  done <"$folder/cgroups"
  rm -rf "$folder"
}

enter() {
  local pid
  pid=$(holder) || fail "No cluster is running in $folder. Start one with: $0 start"
  KUBECONFIG=$folder/kubeconfig KUBECACHEDIR=$folder/cache HELM_CACHE_HOME=$folder/cache \
    CONTAINERD_ADDRESS=$folder/containerd.sock CONTAINERD_NAMESPACE=k8s.io HOLDFAST_KUBERNETES_FOLDER=$folder \
    nsenter --target "$pid" --net "${@:-${SHELL:-bash}}"
}

command=${1:-}
shift || true
case $command in
  check) check ;;
  start)
    check
    require_no_cluster
    trap stop EXIT
    start
    trap - EXIT
    echo "Kubernetes is running. Its logs are in $folder/logs, and its volumes are in $folder/volumes."
    echo "To use it:  HOLDFAST_KUBERNETES_FOLDER=$folder $self enter"
    echo "or:         KUBECONFIG=$folder/kubeconfig nsenter --target $(holder) --net $(command -v kubectl) get nodes"
    echo "To stop it: HOLDFAST_KUBERNETES_FOLDER=$folder $self stop"
    ;;
  enter) enter "$@" ;;
  import) for archive in "$@"; do enter ctr images import "$archive"; done ;;
  stop) stop ;;
  run)
    [ $# -gt 0 ] || usage
    check
    require_no_cluster
    trap stop EXIT
    # The cluster ends even if this script is killed.
    start setpriv --pdeathsig KILL
    enter "$@"
    ;;
  *) usage ;;
esac
