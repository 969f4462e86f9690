# refused: fencing.devices.0.targets
fencing: { devices: [{ name: bmc, agent: ipmi, targets: [] }] }
