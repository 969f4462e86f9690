mode: workers
clusterName: prod
imagePullSecrets: [{ name: registry }]
nodeSelector: { fenced: "true" }
podLabels: { team: storage }
podAnnotations: { note: text }
updateStrategy: OnDelete
kubeletPort: 10260
livenessProbe: { enabled: false }
api: { anonymous: viewer, ipv6: false }
timing: { profile: wan, tolerance: 20s }
quorum: { votersWanted: 3 }
limits: { eventsRetained: 1000000 }
workers:
  fenceNotReadyAfter: 5 min
  lockd: { args: [--allow-space, "jobs-*", --max-locks-per-process, 2000000] }
  issuer:
    nodeSelector: { node-role.kubernetes.io/control-plane: "" }
    tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }]
fencing:
  onDown: "off"
  secretName: bmc
  devices:
    - { name: a, agent: ipmi, targets: [worker-a],
        parameters: { address: 127.0.0.1, user: fence, password: "file:/etc/cluster/secrets/worker-a" } }
archive: { connection: "Host=127.0.0.1;Username=cluster", secretName: postgres }
monitoring: { serviceMonitor: { enabled: true }, rules: { enabled: true }, dashboard: { enabled: true } }
