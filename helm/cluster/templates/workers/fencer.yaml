{{- if and (include "cluster.workers" .) (.Values.workers).fencers }}
{{- $name := printf "%s-fencer" (include "cluster.fullname" .) }}
{{- $host := include "cluster.host" . | fromJson }}
{{- $labels := include "cluster.labels" (dict "root" . "component" "fencer") | fromYaml }}
{{- $metadata := dict "name" $name "namespace" .Release.Namespace "labels" $labels }}
{{- $selector := set (include "cluster.selectorLabels" . | fromYaml) "app.kubernetes.io/component" "fencer" }}
apiVersion: v1
kind: ServiceAccount
metadata: {{ toJson $metadata }}
---
# Hands the passwords and its token to the daemon on its Node. Daemons in two DaemonSets would be replaced two at a time.
apiVersion: apps/v1
kind: DaemonSet
metadata: {{ toJson $metadata }}
spec:
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson (merge dict $selector (default dict .Values.podLabels)) }}
    spec:
      {{- include "cluster.workers.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: false
      priorityClassName: {{ default "system-node-critical" .Values.priorityClassName }}
      affinity:
        {{- include "cluster.onNodes" .Values.workers.fencers | nindent 8 }}
      tolerations: [{ operator: Exists }]
      {{- include "cluster.podSecurity" (list . (dict "runAsUser" 0 "runAsGroup" 0)) | nindent 6 }}
      containers:
        - name: secrets
          {{- include "cluster.workers.container" (list .) | nindent 10 }}
          command: [sh, -c, {{ .Files.Get "files/copy-secrets.sh" | quote }}, copy-secrets, /secrets, /host]
          resources: {{ include "cluster.helperResources" (list . "10m" "8Mi") }}
          volumeMounts:
            - { name: secrets, mountPath: /secrets, readOnly: true }
            - { name: host, mountPath: /host }
      volumes:
        - { name: host, hostPath: { path: {{ $host.runFolder }}/cluster-fencer, type: DirectoryOrCreate } }
        - name: secrets
          projected:
            defaultMode: 0400
            sources:
              - serviceAccountToken: { path: .token, expirationSeconds: 3607 }
              {{- with .Values.fencing.secretName }}
              - secret: { name: {{ quote . }} }
              {{- end }}
{{- end }}
