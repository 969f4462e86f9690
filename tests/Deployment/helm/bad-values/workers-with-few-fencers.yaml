# refused: workers.fencers
mode: workers
workers: { fencers: [a, b, c] }
