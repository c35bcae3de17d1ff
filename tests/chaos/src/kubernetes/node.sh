#!/usr/bin/env bash
# The first process in the namespaces that cluster.sh creates. It starts the control plane and one node, creates the
# file "ready", and runs until it is killed or one of these programs exits.
set -euo pipefail
[ $$ = 1 ] || { echo "Start the cluster with cluster.sh. This script must not run on the host." >&2; exit 2; }
folder=$1
plugins=$2
if [ $# = 2 ]; then
  # The cluster's cgroups become the root of a new cgroup namespace.
  while read -r cgroup; do echo 0 >"$cgroup/cgroup.procs"; done <"$folder/cgroups"
  exec unshare --cgroup "$0" "$@" in-cgroups
fi
node_address=10.244.0.1
pod_network=10.244.0.0/24
service_network=10.96.0.0/16
volume_count=40
cd "$folder"
export KUBECONFIG=$folder/kubeconfig KUBECACHEDIR=$folder/cache

# launch PROGRAM [ARGUMENT...] starts a program in the background, with its own log.
launch() {
  "$@" >"logs/$1.log" 2>&1 &
}

wait_until() {
  until "$@" >/dev/null 2>&1; do sleep 1; done
}

mount_cgroups() {
  if [ "$(wc -l </proc/self/cgroup)" = 1 ]; then
    # With cgroup v2, only a cgroup without processes can pass controllers on to its children.
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    mkdir /sys/fs/cgroup/init
    echo 0 >/sys/fs/cgroup/init/cgroup.procs
    return
  fi
  mount -t tmpfs tmpfs /sys/fs/cgroup
  while IFS=: read -r _ controllers _; do
    [ -n "$controllers" ] || continue
    mkdir "/sys/fs/cgroup/${controllers#name=}"
    mount -t cgroup -o "${controllers/name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
  done </proc/self/cgroup
}

isolate_files() {
  mount -t tmpfs tmpfs /run
  mount -t sysfs sysfs /sys
  mount_cgroups
  for name in lib log; do
    mkdir -p "var/$name"
    mount --bind "var/$name" "/var/$name"
  done
  # The kubelet would write these settings into the host's kernel. It finds files with the values that it wants instead.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=$(mktemp -p /run)
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
  mount --make-rshared /
}

create_network() {
  echo node >/proc/sys/kernel/hostname
  ip link set lo up
  # With a fixed MAC address, the bridge does not change its address when pods come and go.
  ip link add pods address 02:00:00:00:00:01 type bridge
  ip address add "$node_address/24" dev pods
  ip link set pods up
  ip route add default dev pods
  # This setting belongs to the new network namespace.
  echo 1 >/proc/sys/net/ipv4/ip_forward
  mkdir cni
  cat >cni/pods.conflist <<JSON
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [{ "type": "bridge", "bridge": "pods", "hairpinMode": true,
  "ipam": { "type": "host-local", "subnet": "$pod_network", "routes": [{ "dst": "0.0.0.0/0", "gw": "$node_address" }] } }] }
JSON
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >tokens.csv
  openssl genrsa -out service-accounts.key 2048
  cat >kubeconfig <<YAML
apiVersion: v1
kind: Config
clusters: [{ name: test, cluster: { server: "https://$node_address:6443", insecure-skip-tls-verify: true } }]
users: [{ name: admin, user: { token: "$token" } }]
contexts: [{ name: test, context: { cluster: test, user: admin } }]
current-context: test
YAML
  chmod 600 kubeconfig
  launch etcd --data-dir /run/etcd
  launch kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --token-auth-file tokens.csv \
    --advertise-address "$node_address" --service-cluster-ip-range "$service_network" --authorization-mode RBAC \
    --service-account-key-file service-accounts.key --service-account-signing-key-file service-accounts.key \
    --service-account-issuer https://kubernetes.default.svc --kubelet-preferred-address-types InternalIP
  wait_until kubectl get --raw /readyz
  launch kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
    --service-account-private-key-file service-accounts.key --root-ca-file certificates/apiserver.crt \
    --flex-volume-plugin-dir "$folder/volume-plugins" --node-monitor-grace-period 1h
  launch kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0
}

# Every pod needs a container that only holds its namespaces. The `sleep` of a static busybox serves as that container.
import_pause_image() {
  mkdir -p pause/root
  cp -L "$(command -v busybox)" pause/root/busybox
  tar -C pause/root -cf pause/layer.tar busybox
  cat >pause/config.json <<JSON
{ "os": "linux", "architecture": "$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')",
  "config": { "Entrypoint": ["/busybox", "sleep", "2147483647"] },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$(sha256sum <pause/layer.tar | cut -c 1-64)"] } }
JSON
  echo '[{ "Config": "config.json", "RepoTags": ["localhost/pause:1"], "Layers": ["layer.tar"] }]' >pause/manifest.json
  tar -C pause -cf - manifest.json config.json layer.tar | ctr --address containerd.sock -n k8s.io images import -
}

start_containerd() {
  cat >containerd.toml <<TOML
version = 2
grpc.address = "$folder/containerd.sock"
[plugins."io.containerd.internal.v1.opt"]
path = "$folder/opt"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
disable_hugetlb_controller = true
cni = { bin_dir = "$plugins", conf_dir = "$folder/cni" }
TOML
  launch containerd --config containerd.toml
  wait_until ctr --address containerd.sock version
  import_pause_image
}

start_node() {
  cat >kubelet.yaml <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://$folder/containerd.sock
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
cgroupDriver: cgroupfs
failSwapOn: false
oomScoreAdj: 0
makeIPTablesUtilChains: false
volumePluginDir: $folder/volume-plugins
clusterDomain: cluster.local
clusterDNS: [$node_address]
resolvConf: ""
evictionHard: { memory.available: 50Mi, nodefs.available: 100Mi, imagefs.available: 100Mi }
imageGCHighThresholdPercent: 100
YAML
  # The records last 30 seconds, as in a cluster that was set up with kubeadm.
  cat >Corefile <<TEXT
cluster.local in-addr.arpa {
  bind $node_address
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $folder/kubeconfig
    ttl 30
  }
}
TEXT
  launch kubelet --config kubelet.yaml --kubeconfig kubeconfig --node-ip "$node_address"
  launch coredns -conf Corefile
  launch kube-proxy --kubeconfig kubeconfig --proxy-mode nftables --conntrack-max-per-core 0 --masquerade-all \
    --oom-score-adj 0
}

# Creates the default storage class with a supply of volumes. A volume is never reused after its claim was deleted.
create_volumes() {
  {
    cat <<YAML
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: local, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
YAML
    for number in $(seq "$volume_count"); do
      # A new ext4 volume is not quite empty.
      mkdir -p "volumes/volume-$number"
      mkdir -m 700 "volumes/volume-$number/lost+found"
      cat <<YAML
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: volume-$number }
spec:
  storageClassName: local
  capacity: { storage: 10Ti }
  accessModes: [ReadWriteOnce]
  local: { path: "$folder/volumes/volume-$number" }
  nodeAffinity:
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [node] }] }] }
YAML
    done
  } | kubectl create --validate=false --filename -
}

isolate_files
create_network
start_containerd
start_control_plane
start_node
create_volumes
wait_until kubectl wait --for condition=Ready node/node
wait_until kubectl get serviceaccount default
touch ready
wait -n
