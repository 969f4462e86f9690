{{- if not (include "cluster.workers" .) }}
{{- $endpoint := printf "https://%s:7200" (include "cluster.fullname" .) }}
{{- if eq .Values.peerTls.mode "plain" }}
  {{- /* Without TLS a daemon answers to its own name only, for fear of DNS rebinding. */}}
  {{- $endpoint = printf "http://%s.%s:7200" (include "cluster.pod" (dict "root" . "number" 0)) (include "cluster.domain" .) }}
{{- end }}
# 'helm test' asks whether the cluster has a quorum.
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
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations: {{ toJson . }}
  {{- end }}
  {{- $security := dict "runAsNonRoot" true "runAsUser" 10001 "seccompProfile" (dict "type" "RuntimeDefault") }}
  {{- include "cluster.podSecurity" (list . $security) | nindent 2 }}
  containers:
    - name: clusterctl
      image: {{ include "cluster.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      resources: {{ include "cluster.helperResources" (list .) }}
      command: [clusterctl]
      args: [quorum, --endpoint, {{ $endpoint | quote }}]
      env:
        - { name: DOTNET_EnableDiagnostics, value: "0" }
        {{- if ne .Values.peerTls.mode "plain" }}
        - { name: CLUSTER_CA, value: /etc/cluster/pki/ca.crt }
      volumeMounts:
        - { name: ca, mountPath: /etc/cluster/pki, readOnly: true }
        {{- end }}
      securityContext:
        {{- with .Values.securityContext }}{{ toYaml . | nindent 8 }}{{ end }}
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
  {{- if ne .Values.peerTls.mode "plain" }}
  volumes:
    - name: ca
      secret:
        secretName: {{ include "cluster.peerSecret" . }}
        items: [{ key: ca.crt, path: ca.crt }]
  {{- end }}
{{- end }}
