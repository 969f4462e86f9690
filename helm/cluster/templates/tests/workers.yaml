{{- if include "cluster.workers" . }}
{{- $host := include "cluster.host" . | fromJson }}
# 'helm test' asks a worker whether the cluster has a quorum.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "cluster.fullname" . }}-test
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" . "component" "test") | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "cluster.workers.pod" . | nindent 2 }}
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- with .Values.nodeSelector }}
  nodeSelector: {{ toJson . }}
  {{- end }}
  tolerations:
    {{- include "cluster.workers.tolerations" . | nindent 4 }}
    {{- with ((.Values.workers).issuer).tolerations }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with (.Values.affinity).nodeAffinity }}
  affinity: { nodeAffinity: {{ toJson . }} }
  {{- end }}
  {{- include "cluster.podSecurity" (list . (dict "runAsUser" 0 "runAsGroup" 0)) | nindent 2 }}
  containers:
    - name: clusterctl
      {{- include "cluster.workers.container" (list .) | nindent 6 }}
      resources: {{ include "cluster.helperResources" (list .) }}
      command: [clusterctl]
      args: [quorum, --endpoint, "unix:/run/cluster-admin/api.sock"]
      volumeMounts:
        - { name: admin, mountPath: /run/cluster-admin, readOnly: true }
  volumes:
    - { name: admin, hostPath: { path: {{ $host.runFolder }}/cluster-admin, type: Directory } }
{{- end }}
