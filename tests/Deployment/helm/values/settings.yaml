timing: { profile: wan, startupGrace: 1m30s, clockRateBound: 1.2 }
quorum: { noQuorumStopAfter: 1.5 min }
fencing: { attemptDeadline: 1m30s, tries: 2 }
groups: { lateMember: fence }
limits: { eventsRetained: 1000000 }
terminationGracePeriodSeconds: 1m30s
monitoring:
  serviceMonitor: { enabled: true, interval: 1.5 min 500ms, tokenSecret: prometheus-token }
