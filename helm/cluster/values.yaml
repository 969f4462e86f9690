# What the chart installs, with every value. docs/operating/kubernetes.md describes what to do before and after.
# Secrets are named here and made by you; none is ever written into these values.

# Fixed at install.
#   statefulset  a fixed number of unprivileged pods, with the programs that lock as their sidecars
#   workers      a daemon and a lock server on each Node of nodeSelector. A failed Node's pods are released once it is fenced
#                (docs/operating/kubernetes-workers.md)
mode: statefulset

workers:                      # only for mode workers
  fenceNotReadyAfter: ""      # e.g. 5m: also fence a Node that stays NotReady for so long while its daemon runs
  fencers: []                 # four or more Nodes that alone get fencing.secretName and the rights to release pods
  # Both are fixed at install. Change them to run beside another installation, or beside the package.
  ports: { peer: 7100, api: 7200, locks: 7300 }
  runFolder: /run             # or a folder in it; holds the worker's lockd/, cluster/, cluster-admin/ and cluster-fencer/
  lockd:
    args: []                  # more options, e.g. [--allow-space, "jobs-*"] (docs/reference/lockd.md)
    resources:
      requests: { cpu: 100m, memory: 96Mi }   # with a memory limit, also give --max-memory
  issuer:                     # the pod that holds the key of the certificate authority
    nodeSelector: {}          # the workers if left out
    tolerations: []           # every NoSchedule taint if left out; the pod of 'helm test' gets them too
    affinity: {}

nameOverride: ""
fullnameOverride: ""          # the pods, and so the nodes of the cluster, are called by it: FULLNAME-0, FULLNAME-1, ...

# The cluster's id; the release's name if left out. It is part of the nodes' certificates.
clusterName: ""

clusterDomain: cluster.local  # Kubernetes' own domain

# The initial members, all of which vote. Fixed at bootstrap: nodes are added by 'clusterctl join', not by a greater number here.
replicas: 3
# An even number survives no more failures than the odd one below it. To use one anyway, give the reason here.
evenReplicasReason: ""

image:
  repository: cluster         # built by './cluster package'; put your registry in front
  tag: ""                     # the chart's appVersion if left out
  digest: ""                  # sha256:...; if set, the tag is ignored
  pullPolicy: IfNotPresent
imagePullSecrets: []          # - name: registry

# TLS between the nodes, and for the API.
peerTls:
  mode: certificates          # or plain: any host that reaches the peer port can pose as a node; the API is plain too
  secretName: ""              # holds ca.crt, and POD.crt and POD.key of each pod; FULLNAME-peers if left out

api:
  # What callers by the network may do without an access token: none, viewer, operator or admin (docs/operating/access.md).
  # If left out, it is none in mode workers, where no network policy guards the API. Otherwise it is viewer, as 'helm test' needs.
  anonymous: ""
  maxConnections: 800         # each may cost 400 KB before it is authenticated: raise it together with the memory limit
  ipv6: true                  # listen on IPv6 and IPv4; false where the kernel was started without IPv6

# Fixed at bootstrap (docs/operating/engines.md).
consensus:
  engine: built-in            # or dotnext: every node votes; no quorum.twoNode, no quorum.lastManStanding

# Settings at bootstrap; change them later with 'clusterctl settings'.
# timing: lan                 # or fast, wan or vm; or keys of the daemon's `timing`, e.g. { profile: vm, tolerance: 20s }
quorum: {}                    # keys of the daemon's `quorum`, e.g. { lastManStanding: true }
groups: {}                    # likewise; `fencing` below takes its settings too
limits: {}
logLevel: information

# A fence device belongs to a machine. One that switches power or cuts a machine off is used for a pod only while the pod runs on
# the machine that is named here, or the device reports the identity of the pod's machine.
machines:
  nodes: []                   # one Kubernetes node for each pod, in order; pods run only on these
  # true: each pod can run only on its own node. Decide at install: it appends -0 to the pods' names, and upgrades use OnDelete.
  # false, for an installed release: list the nodes on which the pods run now. A pod on another one is not fenced by its devices.
  pinned: false
  identities: {}              # by Kubernetes node, its UUID (status.nodeInfo.systemUUID) and serial numbers; finds swapped BMCs

fencing:
  onDown: reboot              # or "off", in quotes: helm reads the bare word as false
  # Fence devices as in the daemon's file. The target is the device's machine, one of machines.nodes, or a worker.
  # Secrets are references into the secret below. With machines: { nodes: [worker-a, worker-b, worker-c], pinned: true }:
  #   - name: bmc-a
  #     agent: ipmi
  #     targets: [worker-a]
  #     parameters: { address: 10.0.1.1, user: fence, password: "file:/etc/cluster/secrets/bmc-a" }
  devices: []
  secretName: ""              # mounted at /etc/cluster/secrets
  # The agent that cordons Kubernetes nodes and cuts them off from their volumes. Decide at install: it changes the pods' names.
  kubernetes:
    enabled: false
    nodes: []                 # one Kubernetes node for each pod, in order; this sets machines.nodes and machines.pinned
    evidence: human           # or volumes-detached: read docs/decisions/0008 first
    cuttingDrivers: []        # for volumes-detached: the CSI drivers whose detach ends access at the storage; without any, no node is ready

# The history in a PostgreSQL of yours (docs/operating/archive.md). Without a connection there is none.
archive:
  connection: ""              # e.g. Host=postgres.db;Database=cluster;Username=cluster;SSL Mode=VerifyFull;Root Certificate=/etc/cluster/archive/ca.crt
  secretName: ""              # mounted at /etc/cluster/archive; holds the password under `password`
  schema: cluster_archive     # each cluster has its own
  retentionMonths: 0          # how many whole months are kept at least; 0 for all

# The daemon's log: 32 MiB for its files and twice the size of the state.
storage:
  className: ""               # the cluster's default if left out. Disks of the machine itself commit fastest
  size: 1Gi
  accessMode: ReadWriteOncePod  # or ReadWriteOnce, if the driver lacks that mode

# Containers beside the daemon that use its locks and groups. They find its socket for members in /run/cluster by mounting the volume `run` there.
# One that runs lockd gets a liveness probe that ends a hung lockd, unless it has the key `livenessProbe`.
sidecars: []
extraVolumes: []
# How long a pod may take to stop: what these containers take, and then 15 s for the daemon's graceful leave.
terminationGracePeriodSeconds: 60

# The kubelet restarts a daemon that fails this probe. Allow more than timing.tolerance.
livenessProbe: { enabled: true, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
# A daemon is ready while it is a member with a lease, whatever its fence devices report.
readinessProbe: { periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 2 }
# A machine is not fenced for a silent daemon while its kubelet answers on this port.
kubeletPort: 10250

resources:
  requests: { cpu: 100m, memory: 128Mi }
  limits: { memory: 512Mi }   # no CPU limit: a throttled daemon misses its lease
# For each of the chart's containers but clusterd and lockd. It is merged over their own requests, of at most 100m and 32Mi.
helperResources: {}

# required: no two pods on one machine. preferred: pods may share a machine, for tests.
antiAffinity: required
zoneSpread: true              # over zones as evenly as can be
nodeSelector: {}
affinity: {}                  # added to the chart's own rules. Mode workers takes only nodeAffinity, which chooses the workers
podSecurityContext: {}        # replaces keys of each pod's context, e.g. { seLinuxOptions: { type: spc_t } }
securityContext: {}           # seLinuxOptions, appArmorProfile or seccompProfile for each of the chart's containers
tolerations: []
priorityClassName: ""         # in mode workers, system-node-critical if left out
podAnnotations: {}
podLabels: {}

# RollingUpdate: an upgrade replaces the pods one at a time. In mode statefulset it is refused unless all are ready.
# OnDelete: an upgrade restarts no pod; delete them yourself. Pinned pods always use OnDelete.
updateStrategy: RollingUpdate

podDisruptionBudget:
  enabled: true

# Restricts traffic to the pods. It needs a network that enforces policies.
networkPolicy:
  enabled: true
  apiFrom: []                 # peers as in a NetworkPolicy's `from`, e.g. - podSelector: { matchLabels: { app: console } }
  extraIngress: []            # whole rules, e.g. for the ports of lock managers in `sidecars`

serviceAccount:
  create: true
  name: ""                    # FULLNAME if left out, or `default` where none is created, which fencing.kubernetes refuses
  annotations: {}

monitoring:
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
    tokenSecret: ""           # a secret with an access token of a viewer under `token`, where api.anonymous is none
  rules:                      # the alerts, as a PrometheusRule
    enabled: false
    labels: {}
    runbooks: docs/           # prefix of the alerts' runbook links: the URL of your copy of docs/, with a trailing slash
  dashboard: { enabled: false, labels: { grafana_dashboard: "1" } }   # a ConfigMap that Grafana's sidecar finds
