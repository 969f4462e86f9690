# refused: tokenSecret
mode: workers
monitoring: { serviceMonitor: { enabled: true } }
