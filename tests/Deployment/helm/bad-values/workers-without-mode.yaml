# refused: set mode: workers
workers: { fenceNotReadyAfter: 5m }
