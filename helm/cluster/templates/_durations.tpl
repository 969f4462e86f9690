{{/* A duration that the schema has checked, in milliseconds. Kubernetes and Prometheus know fewer spellings than the daemon. */}}
{{- define "cluster.milliseconds" -}}
{{- $units := dict "s" 1000 "m" 60000 "h" 3600000 "d" 86400000 -}}
{{- $total := 0.0 -}}
{{- range regexFindAll "[0-9.]+([eE][-+]?[0-9]+)?[a-z]+" (.text | nospace | replace "_" "") -1 -}}
  {{- $unit := regexFind "[a-z]+$" . -}}
  {{- $total = addf $total (mulf (trimSuffix $unit .) (ternary 1 (get $units (trunc 1 $unit)) (hasPrefix "ms" $unit))) -}}
{{- end -}}
{{- if or (lt $total (mulf .minSeconds 1000)) (gt $total 2592000000.0) -}}
  {{- fail (printf "%s is %s; write a duration from %vs to 30d" .key .text .minSeconds) -}}
{{- end -}}
{{- ceil $total | int64 -}}
{{- end -}}

{{- define "cluster.gracePeriodSeconds" -}}
{{- if kindIs "string" . -}}
  {{- div (add (include "cluster.milliseconds" (dict "key" "terminationGracePeriodSeconds" "text" . "minSeconds" 15)) 999) 1000 -}}
{{- else -}}
  {{- int . -}}
{{- end -}}
{{- end -}}

{{- define "cluster.scrapeInterval" -}}
{{- if regexMatch "^([0-9]+(ms|s|m|h))?$" (default "" .) -}}
  {{- default "" . -}}
{{- else -}}
  {{- include "cluster.milliseconds" (dict "key" "monitoring.serviceMonitor.interval" "text" . "minSeconds" 0.001) }}ms
{{- end -}}
{{- end -}}
