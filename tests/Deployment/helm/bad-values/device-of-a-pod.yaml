# refused: fencing.devices
machines: { nodes: [worker-c, worker-b, worker-a] }
fencing: { devices: [{ name: bmc-0, agent: ipmi, targets: [test-cluster-0] }] }
