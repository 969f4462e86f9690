{{- if not (include "cluster.workers" .) }}
{{- include "cluster.checks" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "cluster.fullname" . }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" . "component" "daemon") | nindent 4 }}
  {{- with include "cluster.machines" . | fromJsonArray }}
  annotations:
    cluster/machines: {{ join "," . | quote }}
  {{- end }}
# A whole file for each pod, so that nothing is put together in the pod: each can be checked by 'clusterd --check' as it stands.
data:
  {{- range $number := until (int .Values.replicas) }}
  {{ include "cluster.pod" (dict "root" $ "number" $number) }}.yaml: |
    {{- include "cluster.config" (dict "root" $ "number" $number) | nindent 4 }}
  {{- end }}
{{- end }}
