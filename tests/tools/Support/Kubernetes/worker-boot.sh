#!/bin/bash
# Makes a guest a Kubernetes worker. Its own disk has the programs and images, and becomes /var/lib.
# There is no kube-proxy and no DNS: only the host network reaches the API server.
set -euo pipefail
[[ -n ${NODE_ID:-} && -d /host/${NODE:-}/services ]] || { echo "worker-boot.sh runs only in a guest" >&2; exit 2; }

mount --move /var/lib/cluster /mnt
mount --move /mnt /var/lib
mkdir -p /dev/pts /etc/{containerd,cni/net.d} /var/log/pods "/host/$NODE/pods"
mount -t devpts devpts /dev/pts
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount --bind "/host/$NODE/pods" /var/log/pods
mount --make-rshared /
modprobe veth
ln -s /var/lib/worker/bin/* /usr/local/bin/
ln -sf /var/lib/worker/lib/* /usr/lib/x86_64-linux-gnu/
printf '%032x\n' "$NODE_ID" >/etc/machine-id
echo '127.0.0.1 localhost' >/etc/hosts
: >/etc/resolv.conf

# In the root group, each thread of the kubelet and containerd would outweigh all pods.
echo '+cpu +cpuset +memory +pids +io +hugetlb' >/sys/fs/cgroup/cgroup.subtree_control
mkdir /sys/fs/cgroup/system
echo $$ >/sys/fs/cgroup/system/cgroup.procs

cat >/etc/containerd/config.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "busybox:test"
disable_apparmor = true
cni.bin_dir = "/var/lib/worker/cni"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options.BinaryName = "crun"
END
cat >/etc/cni/net.d/pods.conf <<END
{ "cniVersion": "0.4.0", "name": "pods", "type": "ptp",
  "ipam": { "type": "host-local", "dataDir": "/run/cni", "subnet": "10.244.$NODE_ID.0/24" } }
END
cat >/etc/kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
makeIPTablesUtilChains: false
localStorageCapacityIsolation: false
evictionHard: { memory.available: 50Mi }
END

# service NAME COMMAND: Go's collector runs less often, which spares the emulator.
service() {
  echo "echo \$\$ >/sys/fs/cgroup/system/cgroup.procs; GOGC=400 exec $2" >"/host/$NODE/services/$1"
  svc start "$1"
}

service containerd containerd
for image in /var/lib/worker/images/*.tar; do
  [ -e "$image" ] || continue
  # ctr waits for the socket to appear, but gives up if containerd does not listen on it yet.
  import=(ctr --connect-timeout 2m --namespace k8s.io images import "$image")
  "${import[@]}" || "${import[@]}"
  # Each program parses the public CAs at its first TLS handshake, which takes the emulator seconds. The tests need none.
  for bundle in /var/lib/containerd/*.overlayfs/snapshots/*/fs/etc/ssl/certs/ca-certificates.crt; do
    [ ! -e "$bundle" ] || sed -i '/END CERTIFICATE/q' "$bundle"
  done
  rm "$image"
  sync
done
service kubelet "kubelet --config /etc/kubelet.yaml --kubeconfig /host/kubeconfig \
  --housekeeping-interval 1m --node-ip 10.77.0.$NODE_ID"

# CsiDriver puts the program there.
echo 'PYTHONPATH=/var/lib/worker/python exec python3 /host/csi-node.py' >"/host/$NODE/services/csi"
[ ! -e /host/csi-node.py ] || svc start csi
