# Ways to run lockd beside the daemon, and a client.
sidecars:
  - name: direct
    image: example/cluster:1
    command: [lockd]
    args: [--membership-socket=/run/cluster/members.sock, --client-socket=/run/cluster/a.sock, "--listen=[::]:7300"]
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
    volumeMounts: [{ name: run, mountPath: /run/cluster }]
  - name: shell
    image: example/cluster:1
    command: [sh, -c, "exec /opt/lockd --membership-socket /mnt/members.sock --client-socket /mnt/b.sock --listen 0.0.0.0:7301"]
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
    volumeMounts: [{ name: run, mountPath: /mnt }]
  - name: lockd
    image: example/cluster:1
    livenessProbe: { exec: { command: [own-probe] } }
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
    volumeMounts: [{ name: run, mountPath: /run/cluster }]
  - name: app
    image: example/cluster:1
    command: [app, /run/cluster/a.sock]
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
    volumeMounts: [{ name: run, mountPath: /run/cluster }]
