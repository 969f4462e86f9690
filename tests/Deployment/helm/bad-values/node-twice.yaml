# refused: fencing.kubernetes.nodes
fencing: { kubernetes: { enabled: true, nodes: [worker-a, worker-a, worker-b] } }
