# Own names, disks, places and registry.
fullnameOverride: locks
image: { repository: registry.example/cluster, digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef", pullPolicy: Always }
imagePullSecrets: [{ name: registry }]
peerTls: { secretName: locks-certificates }
storage: { className: local-nvme, size: 10Gi, accessMode: ReadWriteOnce }
nodeSelector: { disktype: nvme }
tolerations: [{ key: dedicated, operator: Equal, value: storage, effect: NoSchedule }]
priorityClassName: system-cluster-critical
podAnnotations: { example.org/owner: storage }
podLabels: { team: storage }
serviceAccount: { name: locks, annotations: { example.org/owner: storage } }
