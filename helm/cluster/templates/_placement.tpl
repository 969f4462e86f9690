{{/* On which machines the pods may run. */}}
{{- define "cluster.placement" -}}
{{- $root := .root -}}
{{- $values := .root.Values -}}
{{- $selector := dict "matchLabels" (include "cluster.selectorLabels" $root | fromYaml) -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector -}}
{{- /* With as many machines as pods, a pod that is replaced alone finds only its former machine free. */ -}}
{{- $machines := ternary (include "cluster.machines" $root | fromJsonArray) (list .machine) (empty .machine) -}}
affinity:
  {{- with $machines }}
  # By the node's own name; its label for the host name may say something else.
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        {{- range . }}
        - matchFields: [{ key: metadata.name, operator: In, values: [{{ quote . }}] }]
        {{- end }}
  {{- end }}
  podAntiAffinity:
    {{- if eq $values.antiAffinity "required" }}
    requiredDuringSchedulingIgnoredDuringExecution:
      {{- list $term | toYaml | nindent 6 }}
    {{- else }}
    preferredDuringSchedulingIgnoredDuringExecution:
      {{- list (dict "weight" 100 "podAffinityTerm" $term) | toYaml | nindent 6 }}
    {{- end }}
{{- if $values.zoneSpread }}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      {{- toYaml $selector | nindent 6 }}
{{- end }}
{{- with $values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}
