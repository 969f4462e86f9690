# Values for three workers with their BMCs (docs/operating/kubernetes-workers.md).
mode: workers
nodeSelector: { kubernetes.io/os: linux, kubernetes.io/arch: amd64 }
fencing:
  secretName: bmc
  devices:
    - { name: bmc-a, agent: ipmi, targets: [worker-a],
        parameters: { address: 10.0.1.1, user: fence, password: "file:/etc/cluster/secrets/worker-a" } }
    - { name: bmc-b, agent: ipmi, targets: [worker-b],
        parameters: { address: 10.0.1.2, user: fence, password: "file:/etc/cluster/secrets/worker-b" } }
    - { name: bmc-c, agent: ipmi, targets: [worker-c],
        parameters: { address: 10.0.1.3, user: fence, password: "file:/etc/cluster/secrets/worker-c" } }
