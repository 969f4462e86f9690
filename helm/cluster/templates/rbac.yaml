{{- if .Values.fencing.kubernetes.enabled }}
{{- $name := printf "%s-%s-fencing" .Release.Namespace (include "cluster.fullname" .) }}
# What the fence agent `kubernetes` does, and nothing else. It may change only the machines of these pods; Kubernetes has no such limit for the pods of a machine.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "cluster.labels" (dict "root" . "component" "fencing") | nindent 4 }}
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get, list] }
  - { apiGroups: [""], resources: [nodes], verbs: [patch], resourceNames: {{ toJson .Values.fencing.kubernetes.nodes }} }
  {{- if eq .Values.fencing.kubernetes.evidence "volumes-detached" }}
  - { apiGroups: [""], resources: [pods], verbs: [list, delete] }
  - { apiGroups: [""], resources: [persistentvolumes], verbs: [list] }
  - { apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [list] }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "cluster.labels" (dict "root" . "component" "fencing") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ include "cluster.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
