{{/* On which machines the pods may run. */}}
{{- define "cluster.placement" -}}
{{- $root := .root -}}
{{- $values := .root.Values -}}
{{- $selector := dict "matchLabels" (include "cluster.selectorLabels" $root | fromYaml) -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector -}}
{{- /* With as many machines as pods, a pod that is replaced alone finds only its former machine free. */ -}}
{{- $machines := ternary (include "cluster.machines" $root | fromJsonArray) (list .machine) (empty .machine) -}}
{{- $affinity := deepCopy (default dict $values.affinity) -}}
{{- with $machines -}}
  {{- if ($affinity.nodeAffinity).requiredDuringSchedulingIgnoredDuringExecution -}}
  {{- fail "affinity.nodeAffinity can't require Nodes when machines.nodes names them; leave one of the two out" -}}
  {{- end -}}
  {{- $affinity = merge $affinity (include "cluster.onNodes" . | fromYaml) -}}
{{- end -}}
{{- $apart := default dict $affinity.podAntiAffinity -}}
{{- $rule := printf "%sDuringSchedulingIgnoredDuringExecution" (default "preferred" $values.antiAffinity) -}}
{{- $own := ternary $term (dict "weight" 100 "podAffinityTerm" $term) (eq $values.antiAffinity "required") -}}
{{- $_ := set $apart $rule (prepend (default list (get $apart $rule)) $own) -}}
affinity: {{ toJson (set $affinity "podAntiAffinity" $apart) }}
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

{{/* An affinity for a list of Nodes, by their own names: the label for the host name may say something else. */}}
{{- define "cluster.onNodes" -}}
nodeAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms:
      {{- range . }}
      - matchFields: [{ key: metadata.name, operator: In, values: [{{ quote . }}] }]
      {{- end }}
{{- end -}}
