# The configuration of one node, with every key. Relative paths start at this file's folder. An unknown key is an error.
# `clusterd --config FILE --check` validates a file without starting anything.
#
# One setting is not in this file: the environment variable CLUSTER_BOOT_ID replaces the machine's boot id where processes
# simulate machines (a test or demo with several nodes on one kernel). Each "power on" needs a new value, and setting it asserts
# that nothing of the node's previous incarnation is still running. Do not set it on real machines.

cluster: demo                 # the cluster's id, the same on every node
node: n1                      # this node, as in `nodes`

# The initial members, the same list on every node. `address` is where the other nodes reach it; with several networks write
# `addresses: [...]`, the preferred one first. `arbiter: true`, also the same on every node, makes a node that votes but runs no
# lock manager. It applies only at bootstrap; later use 'clusterctl nodes set NODE --arbiter true|false'.
# The cluster bootstraps once all of them run and have reported empty data folders. Mark a node that is not available yet with
# `absent: true` on every node. It is added when it starts; remove the mark then.
nodes:
  - { id: 1, name: n1, address: "10.0.0.1:7101" }
  - { id: 2, name: n2, address: "10.0.0.2:7101" }
  - { id: 3, name: n3, address: "10.0.0.3:7101" }

# joined: true                # on a node that joined later ('clusterctl join' writes it): only the other nodes above are initial members

dataDirectory: /var/lib/cluster   # this node's log; no other node may use it

# The consensus engine, the same on every node and fixed when the cluster is created (docs/operating/engines.md).
consensus:
  engine: built-in            # default; or dotnext: at most 7 nodes, each with one vote; no twoNode, no lastManStanding

# Security of the peer links: mutual TLS with certificates from the cluster's own CA, created by 'clusterctl pki'. Changed files are
# reloaded without a restart. With `peerTls: plain`, any host that reaches the peer port can impersonate any node. There is no default.
peerTls:
  ca: /etc/cluster/pki/ca.crt
  certificate: /etc/cluster/pki/n1.crt   # must name this cluster and this node
  key: /etc/cluster/pki/n1.key           # mode 600
  # caKey: /etc/cluster/pki/ca.key       # only on a node that signs certificates for nodes that join by token; otherwise store it elsewhere

api:
  listen: 127.0.0.1:7200            # default; a non-loopback address requires `tls`
  # tls:                            # HTTPS; the node's own certificate works. Changed files are reloaded without a restart
  #   certificate: /etc/cluster/pki/n1.crt
  #   key: /etc/cluster/pki/n1.key
  #   clients: /etc/cluster/pki/ca.crt  # callers may present a certificate from this CA instead of a token: 'clusterctl pki user'
  allowPlainRemote: false           # true: allow plain HTTP beyond loopback. Eavesdroppers can read the tokens: use only on a closed network
  anonymous: viewer                 # the role of TCP callers without a token: none, viewer, operator, admin. Default: viewer on loopback, else none
  maxConnections: 20000             # default and maximum, for TCP; one address gets at most three quarters. If memory is limited, see docs/operating/access.md
  advertise: "http://127.0.0.1:7200"  # where others reach it; default: http:// or https:// and `listen`
  socket: /run/cluster/api.sock     # default; its owner and group may connect, with full access

members:
  socket: /run/cluster/members.sock # default; lock managers of this node connect here
  restartGrace: 15s                 # default; how long the other nodes wait for a restart of this daemon
  # group: cluster-members          # may open this socket, but not api.socket. Default: $CLUSTER_MEMBERS_GROUP, which the package's unit sets

# The initial settings: timing, quorum, fencing (except its devices), groups and limits, the same on every initial member. Once all
# nodes run a release that supports settings, the leader's file becomes version 1 of the cluster's settings. From then on these keys
# have no effect, and 'clusterctl settings' changes them on all nodes at once; one that differs is warned of at start and by
# 'clusterctl doctor'. A node that joins later omits them.
#
# The profile is lan (default), fast, wan or vm. Individual keys override it.
timing:
  profile: lan
  heartbeatInterval: 50ms
  electionTimeoutMin: 200ms
  electionTimeoutMax: 350ms
  lease: 700ms
  clockRateBound: 1.11
  stallThreshold: 150ms
  startupGrace: 10s
  tolerance: 6s               # a running node may be silent for this long; 0: only for its lease

quorum:
  votersWanted: 7             # maximum number of automatic voters; further nodes are learners, which replace a lost voter
  waitForAll: false           # after a cold start nothing is granted until all nodes have been seen
  startupFencing: fence-unseen # or ask-operator: what happens to nodes not seen since the cluster started
  lastManStanding: false      # a fenced voter that stays down loses its vote, even if no learner can replace it
  lastManStandingWindow: 10s
  twoNode: false              # with two voters, the one that has proven its peer off continues alone; implies waitForAll
  twoNodeDelay: 10s           # the minimum length of a turn in which one node may fence the other
  # twoNodePriority: weight   # the node label whose numeric value is a node's priority; the higher one does not wait
  # twoNodeFavoured: n1       # breaks a tie in priority; default: the node with more services
  noQuorum: freeze            # or stop: lock managers release everything after noQuorumStopAfter
  noQuorumStopAfter: 10s

groups:
  ackDeadline: 60s            # how long a member may take to acknowledge a generation, unless its group sets its own deadline
  lateMember: expel           # or fence: what happens to a member that takes longer
  killAfter: 15s              # until a hung lock manager, or a program that holds up a stop, is ended; 0s waits

limits:
  eventsRetained: 65536       # fewer if they average over 256 bytes and exceed 16 MB in total
  operationsRetained: 10000

fencing:
  onDown: reboot              # or off: what is done to a node that was declared down
  attemptDeadline: 20s        # how long one attempt may take
  retryMin: 1s                # the pause after the first failed attempt; it doubles ...
  retryMax: 30s               # ... up to this
  # attemptsMax: 20           # after this many failed attempts an operation waits for an operator; default: no limit
  window: 10m                 # within this period, at most ...
  # windowMax: 10             # ... this many nodes are fenced automatically; default: two fifths of the nodes, at least 10
  rebootsMax: 3               # a node that fails again after this many reboots in a row is left off
  stableAfter: 30m            # a node that stays a member for this long starts a new count
  revokeRemoved: true         # removing a node revokes its certificates
  tries: 1                    # tries for an action within one attempt, unless the device sets it
  probeEvery: 60s             # the interval at which a prober checks each fence path to a node
  # plugIns: /etc/cluster/plugins  # third-party fencing plug-ins, a folder each (docs/developing/plug-ins.md)
  # identities: [...]         # this machine's identity at its management controller (UUID, serial numbers); default: read from the firmware
  # Devices local to this file. They apply to nodes that no cluster-wide device targets ('clusterctl device add', docs/fencing/devices.md).
  devices:
    # Levels are tried in ascending order. Secrets are references: file:PATH (mode 600), env:NAME or credential:NAME (systemd).
    - name: bmc-n2
      agent: ipmi
      targets: [n2]
      level: 1
      parameters: { address: 10.0.1.2, user: fencer, password: "file:/etc/cluster/secrets/bmc-n2", cipherSuite: "17" }
    # Any fence_* agent.
    - name: pdu
      agent: exec
      targets: [n1, n2, n3]
      level: 2
      parameters: { agent: fence_apc_snmp, ip: 10.0.1.9, username: fencer, password: "file:/etc/cluster/secrets/pdu" }

# Storage of the replicated log on this node. A snapshot of the cluster's state replaces older entries.
log:
  segmentKib: 16384           # the size of a log file; one is preallocated, so the log needs at least twice this much disk
  snapshotAfterEntries: 100000
  snapshotAfterKib: 8192      # or twice the size of the state, whichever is more

# Executables to run on events, in sub-folders named after the kind of event (docs/operating/hooks.md). Without a directory, none run.
hooks:
  directory: /etc/cluster/hooks
  timeout: 30s                # after this the hook is killed, with every process that it started
  atOnce: 4                   # maximum number of concurrent hooks

# The watchdog that resets this machine when the node must self-fence (docs/fencing/watchdog.md). Without this section none is armed.
# With it, `kill -9` of clusterd resets the machine; with a watchdog alone, so does the loss of the cluster's quorum.
# watchdog:
#   device: /dev/watchdog
#   module: iTCO_wdt          # the driver to load if the device is missing; none by default
#   timeout: 8s               # whole seconds; omit it to get 5s, or more if timing.tolerance needs it

# Shared block devices, initialized by 'clusterctl disk init', on which other nodes write this node's poison pill. Requires `watchdog`.
# poisonPill:
#   devices: [/dev/disk/by-id/a, /dev/disk/by-id/b, /dev/disk/by-id/c]

# Long-term history in PostgreSQL (docs/operating/archive.md). The same on every node, because the leader writes it. Omit for no archive.
# archive:
#   connection: Host=db.example;Database=cluster;Username=cluster;SSL Mode=VerifyFull
#   password: file:/etc/cluster/secrets/archive   # a secret reference, as for fence devices
#   schema: cluster_archive   # each cluster has its own
#   retentionMonths: 24       # minimum number of whole months to keep; default: keep everything

# Releases a fenced machine's pods (docs/fencing/kubernetes-workload.md). The same on every node. In a pod, {} is enough.
# kubernetes:
#   server: https://10.0.0.10:6443
#   caFile: /etc/cluster/kubernetes-ca.crt
#   tokenFile: /etc/cluster/secrets/kubernetes
#   nodeNames: { n1: worker-a }   # default: the node's name in lower case
#   fencers: [n1, n2, n3, n4]     # default: all nodes have the secrets and the rights
#   fenceNotReadyAfter: 5m        # default: only if its daemon is down too

logLevel: information         # trace, debug, information (or info), warning, error, critical; 'clusterctl log-level' changes it while the daemon runs
logFormat: text               # or json: one object per line, with the event's id and its values

# Export of traces and logs by OTLP over HTTP (docs/operating/logs.md). Without this section nothing is sent.
# telemetry:
#   endpoint: http://127.0.0.1:4318
#   traces: true
#   logs: true
#   authorization: "file:/etc/cluster/secrets/collector"   # the whole value of the Authorization header
