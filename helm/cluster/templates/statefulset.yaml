{{- if not (include "cluster.workers" .) }}
{{- /*
One StatefulSet of all pods, or, where pods are pinned, one of a single pod for each Kubernetes node.
*/}}
{{- $name := include "cluster.fullname" . }}
{{- $sets := list (dict "root" . "name" $name "replicas" (int .Values.replicas)) }}
{{- if include "cluster.pinned" . }}
  {{- $sets = list }}
  {{- range $number, $node := include "cluster.machines" . | fromJsonArray }}
    {{- $sets = append $sets (dict "root" $ "name" (printf "%s-%d" $name $number) "replicas" 1 "machine" $node) }}
  {{- end }}
{{- end }}
{{- range $set := $sets }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $set.name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" $ "component" "daemon") | nindent 4 }}
spec:
  serviceName: {{ include "cluster.headless" $ }}
  replicas: {{ $set.replicas }}
  # A new cluster begins when all founders run, so none may wait for another one to be ready.
  podManagementPolicy: Parallel
  # Said even where it is the default: Kubernetes would add settings for rolling, and refuse OnDelete for them later.
  updateStrategy: { type: {{ include "cluster.updateStrategy" $ }} }
  selector:
    matchLabels:
      {{- include "cluster.selectorLabels" $ | nindent 6 }}
      {{- if $set.machine }}
      cluster/set: {{ $set.name }}
      {{- end }}
  template:
    {{- $template := include "cluster.podTemplate" $set | fromYaml }}
    {{- if $set.machine }}
    {{- $_ := set $template.metadata.labels "cluster/set" $set.name }}
    {{- end }}
    {{- toYaml $template | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [{{ $.Values.storage.accessMode }}]
        {{- with $.Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $.Values.storage.size }}
{{- end }}
{{- end }}
