# The account with which daemons on the hosts release a fenced Node's pods (docs/fencing/kubernetes-workload.md).
apiVersion: v1
kind: ServiceAccount
metadata: { name: clusterd, namespace: kube-system }
automountServiceAccountToken: false
---
# Kubernetes adds the keys token and ca.crt. Copy them to each host's kubernetes.tokenFile and kubernetes.caFile.
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: clusterd-token
  namespace: kube-system
  annotations: { kubernetes.io/service-account.name: clusterd }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: clusterd }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, patch] }
  - { apiGroups: [""], resources: [pods], verbs: [list, delete] }
  - { apiGroups: [""], resources: [nodes/status, pods/status], verbs: [patch] }
  - { apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [list] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: clusterd }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: clusterd }
subjects:
  - { kind: ServiceAccount, name: clusterd, namespace: kube-system }
---
# The Events of Nodes are in the namespace default.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: clusterd, namespace: default }
rules:
  - { apiGroups: [""], resources: [events], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: clusterd, namespace: default }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: clusterd }
subjects:
  - { kind: ServiceAccount, name: clusterd, namespace: kube-system }
