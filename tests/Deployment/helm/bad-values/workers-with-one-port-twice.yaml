# refused: workers.ports must differ
mode: workers
workers: { ports: { locks: 7200 } }
