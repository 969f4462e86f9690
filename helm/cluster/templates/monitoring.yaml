{{- $name := include "cluster.fullname" . }}
{{- with .Values.monitoring.serviceMonitor }}
{{- if .enabled }}
---
# By the headless service: a daemon that is not ready is the one whose figures are wanted.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" $ "component" "monitoring") | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # Alerts tell clusters apart by their job.
  jobLabel: app.kubernetes.io/instance
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ include "cluster.name" $ }}
      app.kubernetes.io/instance: {{ $.Release.Name }}
      app.kubernetes.io/component: peers
  endpoints:
    - port: api
      path: /metrics
      interval: {{ include "cluster.scrapeInterval" .interval }}
      scheme: {{ include "cluster.scheme" $ }}
      {{- if include "cluster.workers" $ }}
      tlsConfig:
        ca:
          configMap: { name: {{ $name }}-members, key: ca.crt }
        serverName: {{ $name }}.{{ $.Release.Namespace }}.svc
      {{- else if ne $.Values.peerTls.mode "plain" }}
      tlsConfig:
        ca:
          secret: { name: {{ include "cluster.peerSecret" $ }}, key: ca.crt }
        serverName: {{ $name }}
      {{- end }}
      {{- with .tokenSecret }}
      authorization:
        credentials: { name: {{ . }}, key: token }
      {{- end }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.rules }}
{{- $alerts := $.Files.Get "files/alerts.yaml" | replace "runbook_url: docs/" (printf "runbook_url: %s" .runbooks) }}
{{- if and .enabled $alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" $ "component" "monitoring") | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $alerts | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.dashboard }}
{{- $dashboard := $.Files.Get "files/dashboard.json" }}
{{- if and .enabled $dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" $ "component" "monitoring") | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
data:
  {{ $name }}.json: |
    {{- $dashboard | nindent 4 }}
{{- end }}
{{- end }}
