mode: workers
workers:
  ports: { peer: 7101, api: 7201, locks: 7301 }
  runFolder: /run/b
  fencers: [a, b, c, d]
