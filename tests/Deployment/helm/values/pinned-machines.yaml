# Each pod on its own machine, with devices that name the machines.
machines:
  nodes: [worker-a, worker-b, "1234"]
  pinned: true
  identities: { worker-b: [6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b102, "CZ 1234"] }
fencing:
  secretName: fence-passwords
  devices:
    - name: bmc-b
      agent: ipmi
      targets: [worker-b]
      parameters: { address: 10.0.1.2, user: fence, password: "file:/etc/cluster/secrets/bmc-1" }
