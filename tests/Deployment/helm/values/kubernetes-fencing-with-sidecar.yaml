# A program beside a daemon that has rights in Kubernetes.
fencing:
  kubernetes: { enabled: true, nodes: [worker-a, worker-b, worker-c] }
sidecars:
  - name: app
    image: example/app:1
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
    volumeMounts: [{ name: run, mountPath: /run/cluster }]
