{{/* A pod's security context. Called with a list: root, and the chart's own context, whose keys the values replace. */}}
{{- define "cluster.podSecurity" -}}
{{- $context := last . -}}
{{- range $key, $value := (first .).Values.podSecurityContext }}{{ $_ := set $context $key $value }}{{ end -}}
securityContext: {{ toJson $context }}
{{- end -}}
