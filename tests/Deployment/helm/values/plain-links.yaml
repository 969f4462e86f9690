# One node on a closed network, for a look.
replicas: 1
peerTls: { mode: plain }
api: { anonymous: admin, ipv6: false }
antiAffinity: preferred
zoneSpread: false
podDisruptionBudget: { enabled: false }
networkPolicy: { enabled: false }
serviceAccount: { create: false }
