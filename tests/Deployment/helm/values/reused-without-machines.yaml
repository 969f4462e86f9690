# As 'helm upgrade --reuse-values' keeps them from 0.7.0: a BMC for a pod's name, and no key `machines` at all.
machines: null
fencing:
  secretName: fence-passwords
  devices:
    - name: bmc-0
      agent: ipmi
      targets: [test-cluster-0]
      parameters: { address: 10.0.1.1, user: fence, password: "file:/etc/cluster/secrets/bmc-0" }
