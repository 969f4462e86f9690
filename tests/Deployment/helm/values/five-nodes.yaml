# Five voters with a fence device each, of which one group of secrets.
replicas: 5
clusterName: production
timing: fast
quorum: { lastManStanding: true, lastManStandingWindow: 30s, waitForAll: true }
fencing:
  onDown: "off"
  secretName: fence-passwords
  devices:
    - name: bmc-0
      agent: ipmi
      targets: [test-cluster-0]
      parameters: { address: 10.0.1.1, user: fence, password: "file:/etc/cluster/secrets/bmc-0", cipherSuite: "17" }
    - name: person
      agent: manual
      targets: [test-cluster-0, test-cluster-1, test-cluster-2, test-cluster-3, test-cluster-4]
      level: 2
