# Two pods, of which one holds the lock "example" while the other waits (docs/operating/kubernetes-workers.md).
# If only some Nodes are workers, add the chart's nodeSelector.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: lock-holder
spec:
  replicas: 2
  selector:
    matchLabels: { app: lock-holder }
  template:
    metadata:
      labels: { app: lock-holder }
    spec:
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000 }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: lock-holder }
      containers:
        - name: holder
          image: cluster:0.10.0
          # clusterctl is the container's first process, so none of the others can outlast it.
          command: [clusterctl, lock, example, --linger, "0", --, sh, -c]
          args:
            - echo "$POD holds the lock with token $CLUSTER_LOCK_TOKEN"; while sleep 3600; do :; done
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            seccompProfile: { type: RuntimeDefault }
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: lockd, mountPath: /run/lockd, readOnly: true }
      volumes:
        # The folder, because each lockd makes a new socket.
        - { name: lockd, hostPath: { path: /run/lockd, type: Directory } }
