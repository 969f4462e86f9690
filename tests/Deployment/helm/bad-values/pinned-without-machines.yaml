# refused: machines.nodes
machines: { pinned: true }
