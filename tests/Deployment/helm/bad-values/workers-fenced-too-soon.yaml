# refused: fenceNotReadyAfter
mode: workers
workers: { fenceNotReadyAfter: 5s }
