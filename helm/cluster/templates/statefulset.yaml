{{- /*
One StatefulSet of all pods, or, where pods are fenced by their Kubernetes node, one of a single pod for each node: a pod that moved would be
taken for cut off while it runs elsewhere.
*/}}
{{- $name := include "cluster.fullname" . }}
{{- $sets := list (dict "root" . "name" $name "replicas" (int .Values.replicas)) }}
{{- if .Values.fencing.kubernetes.enabled }}
  {{- $sets = list }}
  {{- range $number, $node := .Values.fencing.kubernetes.nodes }}
    {{- $sets = append $sets (dict "root" $ "name" (printf "%s-%d" $name $number) "replicas" 1 "machine" $node) }}
  {{- end }}
{{- end }}
{{- range $set := $sets }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $set.name }}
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
