{{/* Which machine belongs to which pod. Values that --reuse-values keeps from an older chart have no `machines`. */}}

{{/* The Kubernetes node of each pod, in order, as a JSON list; empty if none are named. */}}
{{- define "cluster.machines" -}}
{{- $kubernetes := .Values.fencing.kubernetes -}}
{{- ternary $kubernetes.nodes (default list (default dict .Values.machines).nodes) $kubernetes.enabled | toJson -}}
{{- end -}}

{{/* Not empty if each pod has a StatefulSet of its own, because the pods of one can't be given different machines. */}}
{{- define "cluster.pinned" -}}
{{- if or .Values.fencing.kubernetes.enabled (default dict .Values.machines).pinned }}true{{ end -}}
{{- end -}}

{{/* The daemon's CLUSTER_PLACEMENT. It lists pods without a machine too: one of 0.7.0 does not report that it is a pod. */}}
{{- define "cluster.daemonPlacement" -}}
{{- $machines := include "cluster.machines" . | fromJsonArray -}}
{{- $nodes := dict -}}
{{- range $number := until (int .Values.replicas) -}}
{{- $pod := include "cluster.pod" (dict "root" $ "number" $number) -}}
{{- $_ := set $nodes $pod "" -}}
{{- if lt $number (len $machines) }}{{ $_ = set $nodes $pod (index $machines $number) }}{{ end -}}
{{- end -}}
{{- $identities := default dict (default dict .Values.machines).identities -}}
{{- dict "nodes" $nodes "pinned" (not (empty (include "cluster.pinned" .))) "identities" $identities | toJson -}}
{{- end -}}

{{/* fencing.devices as a JSON list, with each machine among the targets replaced by its pod. */}}
{{- define "cluster.devices" -}}
{{- $pods := dict -}}
{{- range $number, $machine := include "cluster.machines" . | fromJsonArray -}}
{{- $_ := set $pods $machine (include "cluster.pod" (dict "root" $ "number" $number)) -}}
{{- end -}}
{{- $devices := list -}}
{{- range .Values.fencing.devices -}}
{{- $targets := list -}}
{{- range .targets }}{{ $targets = append $targets (default . (get $pods .)) }}{{ end -}}
{{- $devices = append $devices (set (deepCopy .) "targets" (uniq $targets)) -}}
{{- end -}}
{{- toJson $devices -}}
{{- end -}}

{{- define "cluster.machineChecks" -}}
{{- $machines := default dict .Values.machines -}}
{{- $nodes := default list $machines.nodes -}}
{{- $kubernetes := .Values.fencing.kubernetes -}}
{{- if and $kubernetes.enabled $nodes (ne (toJson $nodes) (toJson $kubernetes.nodes)) -}}
{{- fail "machines.nodes differs from fencing.kubernetes.nodes, which names the pods' machines too; leave machines.nodes out" -}}
{{- end -}}
{{- if and (not $kubernetes.enabled) (or $nodes $machines.pinned) (ne (len $nodes) (int .Values.replicas)) -}}
{{- fail (printf "machines.nodes names %d nodes for %d pods; name one for each, in order" (len $nodes) (int .Values.replicas)) -}}
{{- end -}}
{{- /* A device that names a pod would keep it, whichever machine machines.nodes gives to that pod. */ -}}
{{- if and $nodes (not $kubernetes.enabled) -}}
{{- $pods := (include "cluster.daemonPlacement" . | fromJson).nodes -}}
{{- range $device := .Values.fencing.devices -}}
{{- range .targets -}}
{{- if and (hasKey $pods .) (not (has . $nodes)) -}}
{{- $remedy := printf "name the machine that it belongs to, one of machines.nodes (%s)" (join ", " $nodes) -}}
{{- fail (printf "fencing.devices: %s has the pod %s among its targets; %s" $device.name . $remedy) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
