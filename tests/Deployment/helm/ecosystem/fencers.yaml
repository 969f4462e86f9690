mode: workers
workers: { fencers: [a, b, c, d], lockd: { resources: { limits: { cpu: 2 } } } }
fencing:
  secretName: passwords-of-bmcs
  devices:
    - { name: bmc-a, agent: ipmi, targets: [a],
        parameters: { address: 127.0.0.1, user: fence, password: "file:/etc/cluster/secrets/only-on-fencers" } }
enabled: true
resources: { limits: { cpu: 2 } }
helperResources: { requests: { memory: 48Mi }, limits: { cpu: 1 } }
podSecurityContext: { seLinuxOptions: { type: spc_t } }
securityContext: { appArmorProfile: { type: RuntimeDefault } }
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{ matchExpressions: [{ key: rack, operator: Exists }] }]
