# refused: machines.nodes
machines: { nodes: [a, b, c] }
fencing: { kubernetes: { enabled: true, nodes: [c, b, a] } }
