# A program beside the daemon that locks through its socket.
sidecars:
  - name: app
    image: example/app:1
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
    ports: [{ name: locks, containerPort: 7300 }]
    volumeMounts:
      - { name: run, mountPath: /run/cluster }
      - { name: shared, mountPath: /srv }
terminationGracePeriodSeconds: 120
extraVolumes:
  - name: shared
    persistentVolumeClaim: { claimName: shared }
networkPolicy:
  extraIngress:
    - from: [{ podSelector: { matchLabels: { app.kubernetes.io/instance: test } } }]
      ports: [{ port: locks, protocol: TCP }]
