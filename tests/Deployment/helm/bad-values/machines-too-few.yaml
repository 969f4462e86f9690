# refused: machines.nodes
machines: { nodes: [worker-a, worker-b] }
