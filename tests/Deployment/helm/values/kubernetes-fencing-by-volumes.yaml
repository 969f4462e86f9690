# Volumes as proof, behind a power device, with a service account of the operator's own.
fencing:
  secretName: fence-passwords
  devices:
    - name: bmc-1
      agent: redfish
      targets: [test-cluster-1-0]
      parameters: { address: 10.0.1.2, user: fence, password: "file:/etc/cluster/secrets/bmc-1", fingerprint: "abababababababababababababababababababababababababababababababab" }
  kubernetes: { enabled: true, nodes: [worker-a, worker-b, worker-c], evidence: volumes-detached, cuttingDrivers: [example.com] }
serviceAccount: { create: false, name: fencer }
