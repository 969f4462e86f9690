# refused: secretName
mode: workers
fencing: { devices: [{ name: a, agent: ipmi, targets: [a], parameters: { password: "file:/etc/cluster/secrets/a" } }] }
