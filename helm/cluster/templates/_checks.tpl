{{/* What the schema can't express: values that must match each other or the installed release. */}}
{{- define "cluster.checks" -}}
{{- $kubernetes := .Values.fencing.kubernetes -}}
{{- if and $kubernetes.enabled (ne (len $kubernetes.nodes) (int .Values.replicas)) -}}
{{- fail (printf "fencing.kubernetes.nodes names %d Kubernetes nodes for %d pods; name one for each, in order" (len $kubernetes.nodes) (int .Values.replicas)) -}}
{{- end -}}
{{- if and $kubernetes.enabled (ne (len (uniq $kubernetes.nodes)) (len $kubernetes.nodes)) -}}
{{- fail "fencing.kubernetes.nodes names a node twice; fencing one pod would cut off the other one" -}}
{{- end -}}
{{- if and $kubernetes.enabled (eq (include "cluster.serviceAccount" .) "default") -}}
{{- fail "fencing.kubernetes would give its rights to the service account 'default', and so to every pod of the namespace that names no other; set serviceAccount.name to an account for these pods alone" -}}
{{- end -}}
{{- include "cluster.machineChecks" . -}}
{{- $engine := include "cluster.engine" . -}}
{{- $quorum := default dict .Values.quorum -}}
{{- if eq $engine "dotnext" -}}
{{- if $quorum.twoNode -}}
{{- fail "quorum.twoNode needs two-node mode, which consensus.engine dotnext does not have; do without it, or use built-in" -}}
{{- end -}}
{{- if $quorum.lastManStanding -}}
{{- fail "quorum.lastManStanding is not possible with consensus.engine dotnext; do without it, or use built-in" -}}
{{- end -}}
{{- if lt (int (default .Values.replicas $quorum.votersWanted)) (int .Values.replicas) -}}
{{- fail "quorum.votersWanted is less than replicas, and consensus.engine dotnext has no non-voting members; leave it out, or use built-in" -}}
{{- end -}}
{{- end -}}
{{- $old := lookup "v1" "ConfigMap" .Release.Namespace (include "cluster.fullname" .) -}}
{{- if dig "data" "clusterd.yaml" "" $old -}}
{{- fail "mode can't go from workers to statefulset: it is fixed at install. Set mode: workers, or uninstall first" -}}
{{- end -}}
{{- $workers := default dict .Values.workers -}}
{{- $moved := ne (include "cluster.host" .) (include "cluster.host" (dict "Values" (dict "mode" "workers" "workers" $workers))) -}}
{{- if or $moved $workers.fenceNotReadyAfter $workers.fencers ($workers.lockd).args (compact (values (default dict $workers.issuer))) -}}
{{- fail "the values under workers have no effect in mode statefulset; set mode: workers, or leave them out" -}}
{{- end -}}
{{- if and $old $old.data (ne (len $old.data) (int .Values.replicas)) -}}
{{- fail (printf "replicas can't go from %d to %d: the initial members are fixed at bootstrap. Use 'clusterctl join' and 'clusterctl leave'" (len $old.data) (int .Values.replicas)) -}}
{{- end -}}
{{- $first := include "cluster.pod" (dict "root" . "number" 0) -}}
{{- if and $old $old.data (not (hasKey $old.data (printf "%s.yaml" $first))) -}}
{{- fail (printf "the first pod would now be called %s, but nodes keep their names. Leave machines.pinned and fencing.kubernetes.enabled as they were, or uninstall first" $first) -}}
{{- end -}}
{{- if and $old $old.data -}}
{{- $installed := ternary "dotnext" "built-in" (contains "consensus: { engine: dotnext }" (index $old.data (printf "%s.yaml" $first))) -}}
{{- if ne $installed $engine -}}
{{- fail (printf "consensus.engine can't go from %s to %s: it is fixed at bootstrap. Move the cluster by backup and restore (docs/operating/engines.md)" $installed $engine) -}}
{{- end -}}
{{- end -}}
{{- /* A rolling update of pods that start in parallel begins with the last one whatever the others do, and asks no disruption budget. */ -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "cluster.fullname" .) -}}
{{- $ready := int (default dict $set.status).readyReplicas -}}
{{- if and $set (eq (include "cluster.updateStrategy" .) "RollingUpdate") (lt $ready (int .Values.replicas)) -}}
{{- fail (printf "only %d of %d pods are ready, and the upgrade would stop another one, which can cost the quorum. Bring all up first. If the upgrade is the repair, set updateStrategy=OnDelete and delete the pods yourself, first those that are not ready (docs/operating/kubernetes.md)" $ready (int .Values.replicas)) -}}
{{- end -}}
{{- end -}}
