{{- define "cluster.workers.notes" -}}
{{- $exec := printf "kubectl -n %s exec daemonset/%s --" .Release.Namespace (include "cluster.fullname" .) -}}
{{- $host := include "cluster.host" . | fromJson -}}
Cluster {{ include "cluster.id" . }} runs on every Node{{ if .Values.nodeSelector }} of nodeSelector{{ end }}.
A pod is ready whether or not its fence device works, so check that each worker can be fenced:

  {{ $exec }} clusterctl readiness
  {{ $exec }} clusterctl status

Pods lock by mounting the worker's {{ $host.runFolder }}/lockd; see docs/operating/kubernetes-workers.md.
{{- if ne (include "cluster.anonymous" .) "none" }}

WARNING: any host or pod that reaches port {{ $host.api }} of a worker can
{{- ternary " read the cluster's state" " fence nodes" (eq .Values.api.anonymous "viewer") }} without an access token.
{{- end }}
{{- $targets := list }}
{{- range .Values.fencing.devices }}{{ $targets = concat $targets .targets }}{{ end }}
{{- if not $targets }}

No fence device is configured: when a worker fails, its pods and locks wait until an operator confirms that it is stopped.
{{- end }}
{{- $nodes := lookup "v1" "Node" "" "" -}}
{{- $workers := list }}
{{- $unfenced := list }}
{{- range $node := $nodes.items }}
  {{- $labels := default dict .metadata.labels }}
  {{- $selected := true }}
  {{- range $key, $value := $.Values.nodeSelector }}
    {{- $selected = and $selected (hasKey $labels $key) (eq (get $labels $key) $value) }}
  {{- end }}
  {{- if $selected }}
    {{- $workers = append $workers .metadata.name }}
    {{- if not (has .metadata.name $targets) }}{{ $unfenced = append $unfenced .metadata.name }}{{ end }}
  {{- end }}
{{- end }}
{{- if and $nodes.items (not .Values.affinity) }}
{{- if lt (len $workers) 3 }}

WARNING: nodeSelector matches {{ len $workers }} of the Nodes. Fewer than three workers may have no quorum to fence a failed one.
{{- end }}
{{- if and $targets $unfenced }}

WARNING: fencing.devices has no device for {{ join ", " $unfenced }}.
{{- end }}
{{- range (.Values.workers).fencers }}
{{- if not (has . $workers) }}

WARNING: {{ . }} in workers.fencers is not a Node that nodeSelector matches.
{{- end }}
{{- end }}
{{- range uniq $targets }}
{{- if not (has . $workers) }}

WARNING: the target {{ . }} in fencing.devices is not a Node that nodeSelector matches.
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
