{{- if include "cluster.workers" . }}
{{- $name := include "cluster.fullname" . }}
{{- $host := include "cluster.host" . | fromJson }}
{{- $labels := include "cluster.labels" (dict "root" . "component" "issuer") }}
{{- $selector := set (include "cluster.selectorLabels" . | fromYaml) "app.kubernetes.io/component" "issuer" }}
{{- $issuer := default dict (.Values.workers).issuer }}
{{- range $kind, $suffix := dict "Secret" "ca" "ConfigMap" "members" }}
---
# The issuer fills it. It outlasts the release, as the data on the workers does.
apiVersion: v1
kind: {{ $kind }}
metadata:
  name: {{ $name }}-{{ $suffix }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-issuer
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
---
# Signs the workers' certificates, and adds and removes members. Fencing and locks do not need it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-issuer
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson (merge dict $selector (default dict .Values.podLabels)) }}
    spec:
      {{- include "cluster.workers.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}-issuer
      priorityClassName: {{ default "system-cluster-critical" .Values.priorityClassName }}
      {{- with default .Values.nodeSelector $issuer.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with $issuer.tolerations }}
      tolerations: {{ toJson . }}
      {{- else }}
      tolerations:
        {{- include "cluster.workers.tolerations" . | nindent 8 }}
      {{- end }}
      {{- if $issuer.affinity }}
      affinity: {{ toJson $issuer.affinity }}
      {{- else if and (.Values.workers).fencers (not $issuer.nodeSelector) }}
      affinity:
        {{- include "cluster.onNodes" .Values.workers.fencers | nindent 8 }}
      {{- else if and (.Values.affinity).nodeAffinity (not $issuer.nodeSelector) }}
      affinity: {{ toJson .Values.affinity }}
      {{- end }}
      {{- include "cluster.podSecurity" (list . (dict "runAsNonRoot" true "runAsUser" 10001 "runAsGroup" 10001)) | nindent 6 }}
      containers:
        - name: issuer
          {{- include "cluster.workers.container" (list .) | nindent 10 }}
          command: [clusterctl, kubernetes, issuer]
          args: [{{ include "cluster.workers.release" . }}, --cluster-id, {{ include "cluster.id" . | quote }}
            {{- if ne $host.api "7200" }}, --api-port, {{ quote $host.api }}{{ end }}]
          resources: {{ include "cluster.helperResources" (list . "50m" "32Mi") }}
{{- end }}
