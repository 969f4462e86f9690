# An installed release that is told where its pods run.
machines: { nodes: [worker-c, worker-b, worker-a] }
