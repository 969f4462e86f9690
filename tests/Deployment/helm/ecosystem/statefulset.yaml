enabled: true
resources: { limits: { cpu: 2 } }
helperResources: { requests: { memory: 48Mi }, limits: { cpu: 1 } }
podSecurityContext: { seLinuxOptions: { type: spc_t } }
securityContext: { appArmorProfile: { type: RuntimeDefault } }
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{ matchExpressions: [{ key: rack, operator: Exists }] }]
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: rack, labelSelector: { matchLabels: { app: db } } }]
