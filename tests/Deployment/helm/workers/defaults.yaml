mode: workers
