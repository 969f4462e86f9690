# Names that match no machine. They are accepted, because a target may be a node that joins from outside Kubernetes.
machines:
  nodes: [worker-a, worker-b, worker-c]
  identities: { worker-d: [6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b102] }
fencing:
  secretName: fence-passwords
  devices:
    - name: bmc-b
      agent: ipmi
      targets: [wroker-b]
      parameters: { address: 10.0.1.2, user: fence, password: "file:/etc/cluster/secrets/bmc-1" }
