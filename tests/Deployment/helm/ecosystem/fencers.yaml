mode: workers
workers: { fencers: [a, b, c, d] }
fencing: { secretName: passwords-of-bmcs }
enabled: true
podSecurityContext: { seLinuxOptions: { type: spc_t } }
securityContext: { appArmorProfile: { type: RuntimeDefault } }
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{ matchExpressions: [{ key: rack, operator: Exists }] }]
