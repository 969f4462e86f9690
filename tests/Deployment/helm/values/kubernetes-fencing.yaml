fencing:
  kubernetes: { enabled: true, nodes: [worker-a, worker-b, worker-c] }
