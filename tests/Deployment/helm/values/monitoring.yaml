monitoring:
  serviceMonitor: { enabled: true, interval: 30s, labels: { release: prometheus }, tokenSecret: prometheus-token }
  rules: { enabled: true, labels: { release: prometheus }, runbooks: "https://wiki.example/cluster/" }
  dashboard: { enabled: true }
api: { anonymous: none }
networkPolicy:
  apiFrom:
    - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } }
