# The configuration of one node, with every key. Relative paths are taken from this file's folder. An unknown key is an error.
# `clusterd --config FILE --check` checks a file without starting anything.
#
# One setting is not here: the environment variable CLUSTER_BOOT_ID stands for the machine's boot id where processes stand for
# machines (a test or demonstration that runs several nodes on one kernel). Each "power on" must bring a new value; whoever sets
# it vouches that nothing of the node's former life still runs. On real machines leave it alone.

cluster: demo                 # the cluster's id, the same on every node
node: n1                      # this node, as in `nodes`

# The initial voters, the same list on every node. `address` is where the other nodes reach it;
# with several networks write `addresses: [...]`, the preferred one first. `arbiter: true`, the same on every node too, makes one that votes and
# holds no lock manager; it counts when the cluster forms, later 'clusterctl nodes set NODE --arbiter true|false' does.
# The cluster begins once all of them run and have said that their data folders are empty. One that is not there yet can be marked `absent: true`, on every
# node; it is brought in when it comes, and the mark is to be taken away then.
nodes:
  - { id: 1, name: n1, address: "10.0.0.1:7101" }
  - { id: 2, name: n2, address: "10.0.0.2:7101" }
  - { id: 3, name: n3, address: "10.0.0.3:7101" }

# joined: true                # on a node that joined later ('clusterctl join' writes it): the other nodes above are the founders, this one is none

dataDirectory: /var/lib/cluster   # this node's log; no other node may use it

# The consensus engine, the same on every node and fixed when the cluster is created (docs/operating/engines.md).
consensus:
  engine: built-in            # default; or dotnext: at most 7 nodes, each with one vote; no twoNode, no lastManStanding

# How links to the other nodes are secured: mutual TLS with certificates of the cluster's own CA, which 'clusterctl pki' makes; changed
# files are read without a restart. Or, where whoever reaches the peer port may speak as any node: `peerTls: plain`. There is no default.
peerTls:
  ca: /etc/cluster/pki/ca.crt
  certificate: /etc/cluster/pki/n1.crt   # must name this cluster and this node
  key: /etc/cluster/pki/n1.key           # mode 600
  # caKey: /etc/cluster/pki/ca.key       # only on a node that is to sign the certificates of nodes that join by token; keep it elsewhere otherwise

api:
  listen: 127.0.0.1:7200            # default; beyond loopback it takes `tls`
  # tls:                            # HTTPS; the node's own certificate will do. Changed files are read without a restart
  #   certificate: /etc/cluster/pki/n1.crt
  #   key: /etc/cluster/pki/n1.key
  #   clients: /etc/cluster/pki/ca.crt  # callers may show a certificate of this CA instead of a token: 'clusterctl pki user'
  allowPlainRemote: false           # true: beyond loopback without TLS. Whoever listens on the way learns the tokens: only on a closed network
  anonymous: viewer                 # what callers by TCP may do without a token: none, viewer, operator, admin. Default: viewer on loopback, none beyond
  maxConnections: 20000             # default, and the most. By TCP; one address gets at most three quarters. Where memory is limited, see docs/operating/access.md
  advertise: "http://127.0.0.1:7200"  # where others reach it; default: http:// or https:// and `listen`
  socket: /run/cluster/api.sock     # default; owner and group may connect, and may do everything

members:
  socket: /run/cluster/members.sock # default; lock managers of this node connect here

# How the cluster begins: timing, quorum, fencing (but for its devices), groups and limits, the same on every founder. When all nodes run a release
# that knows of settings, the leader's file becomes version 1 of the cluster's settings; from then on 'clusterctl settings' changes them on all nodes at
# once, and what stands here is not looked at any more. A node that joins later says nothing of them.
#
# lan (default), fast, wan, or single settings over a profile.
timing:
  profile: lan
  heartbeatInterval: 50ms
  electionTimeoutMin: 200ms
  electionTimeoutMax: 350ms
  lease: 700ms
  clockRateBound: 1.11
  stallThreshold: 150ms
  startupGrace: 10s

quorum:
  votersWanted: 7             # up to how many nodes vote by themselves; further ones are learners, and take the seat of a voter that is gone
  waitForAll: false           # after a start of the whole cluster nothing is granted until all nodes were seen
  startupFencing: fence-unseen # or ask-operator: what becomes of nodes that nobody has heard since the cluster started
  lastManStanding: false      # a fenced voter that stays away ceases to vote even if no learner can take its seat
  lastManStandingWindow: 10s
  twoNode: false              # of two voters, the one that has proven the other off goes on alone; waitForAll is on then
  twoNodeDelay: 10s           # how long the side that is not favoured waits
  # twoNodePriority: weight   # the label whose number says which of the two counts more: that one does not wait
  # twoNodeFavoured: n1       # of two that count alike; otherwise the one with the lower number
  noQuorum: freeze            # or stop: lock managers give up everything after noQuorumStopAfter
  noQuorumStopAfter: 10s

groups:
  ackDeadline: 60s            # how long a member may take to acknowledge a generation, if its group names nothing else
  lateMember: expel           # or fence: what becomes of one that takes longer

limits:
  eventsRetained: 65536       # fewer when they take more than 256 bytes each, and 16 MB together
  operationsRetained: 10000

fencing:
  onDown: reboot              # or off: what is done to a node that was declared down
  attemptDeadline: 20s        # how long one attempt may take
  retryMin: 1s                # the pause after the first failed attempt; it doubles ...
  retryMax: 30s               # ... up to this
  # attemptsMax: 20           # after so many failed attempts an operation waits for an operator; never if left out
  window: 10m                 # within this, at most ...
  windowMax: 10               # ... so many nodes are fenced by the cluster's own decision; the next one waits
  tries: 1                    # how often an action is tried within one attempt, where the device does not say
  probeEvery: 60s             # how often each member probes each way to a node
  # plugIns: /etc/cluster/plugins  # third-party fencing plug-ins, a folder each (docs/developing/plug-ins.md)
  # identities: [...]         # what this machine is called by its management controller (UUID, serial numbers); read from the firmware if left out
  # Devices of this daemon's own file. They count for nodes that no device of the cluster names ('clusterctl device add', docs/fencing/devices.md).
  devices:
    # Levels are tried in ascending order. Secrets are references: file:PATH (mode 600), env:NAME or credential:NAME (systemd).
    - name: bmc-n2
      agent: ipmi
      targets: [n2]
      level: 1
      parameters: { address: 10.0.1.2, user: fencer, password: "file:/etc/cluster/secrets/bmc-n2", cipherSuite: "17" }
    # Any agent of the fence_* kind.
    - name: pdu
      agent: exec
      targets: [n1, n2, n3]
      level: 2
      parameters: { agent: fence_apc_snmp, ip: 10.0.1.9, username: fencer, password: "file:/etc/cluster/secrets/pdu" }

# How the replicated log is kept on this node. A snapshot of the cluster's state takes the place of what is older.
log:
  segmentKib: 16384           # the size of its files; one is made ahead, so twice this much disk is the least it takes
  snapshotAfterEntries: 100000
  snapshotAfterKib: 8192      # or twice the size of the state, whichever is more

# Executables that are run for events, in sub-folders named after the kind of event (docs/operating/hooks.md). Without a directory there are none.
hooks:
  directory: /etc/cluster/hooks
  timeout: 30s                # then it is ended with all that it started
  atOnce: 4                   # how many run at once

# What resets this machine when the node may not live on (docs/fencing/watchdog.md). Without the section nothing is armed. `kill -9` of clusterd
# then resets the machine, and with the watchdog alone so does the loss of the cluster's quorum.
# watchdog:
#   device: /dev/watchdog
#   timeout: 5s               # whole seconds

# Shared block devices, made ready by 'clusterctl disk init', on which other nodes leave this one a poison pill. Needs `watchdog`.
# poisonPill:
#   devices: [/dev/disk/by-id/a, /dev/disk/by-id/b, /dev/disk/by-id/c]

# The history of the cluster in PostgreSQL, for years (docs/operating/archive.md). The same on every node: the leader writes. Without the section there is none.
# archive:
#   connection: Host=db.example;Database=cluster;Username=cluster;SSL Mode=VerifyFull
#   password: file:/etc/cluster/secrets/archive   # as for fence devices
#   schema: cluster_archive   # each cluster has its own
#   retentionMonths: 24       # how many whole months are kept at least; all if left out

logLevel: information         # trace, debug, information, warning, error, critical; 'clusterctl log-level' changes it while the daemon runs
logFormat: text               # or json: one object a line, with the event's number and its values

# Where traces and logs are sent, by OpenTelemetry's protocol over HTTP (docs/operating/logs.md). Without the section nothing is sent.
# telemetry:
#   endpoint: http://127.0.0.1:4318
#   traces: true
#   logs: true
#   authorization: "file:/etc/cluster/secrets/collector"   # the whole value of the header Authorization
