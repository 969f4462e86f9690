# refused: set mode: workers
workers: { ports: { api: 7201 } }
