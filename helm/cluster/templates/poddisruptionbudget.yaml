{{- if and .Values.podDisruptionBudget.enabled (not (include "cluster.workers" .)) }}
# Whoever drains machines takes one pod at a time: a second would cost the majority of three.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "cluster.fullname" . }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" . "component" "daemon") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "cluster.selectorLabels" . | nindent 6 }}
{{- end }}
