{{/* What the schema can't say: values that must fit each other, or what is installed already. */}}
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
{{- $old := lookup "v1" "ConfigMap" .Release.Namespace (include "cluster.fullname" .) -}}
{{- if and $old $old.data (ne (len $old.data) (int .Values.replicas)) -}}
{{- fail (printf "replicas can't go from %d to %d: the founders are fixed once the cluster has begun. Use 'clusterctl join' and 'clusterctl leave'" (len $old.data) (int .Values.replicas)) -}}
{{- end -}}
{{- $first := include "cluster.pod" (dict "root" . "number" 0) -}}
{{- if and $old $old.data (not (hasKey $old.data (printf "%s.yaml" $first))) -}}
{{- fail (printf "the first pod would now be called %s, but nodes keep their names. Leave fencing.kubernetes.enabled as it was, or uninstall first" $first) -}}
{{- end -}}
{{- /* A rolling update of pods that start in parallel begins with the last one whatever the others do, and asks no disruption budget. */ -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "cluster.fullname" .) -}}
{{- $ready := int (default dict $set.status).readyReplicas -}}
{{- if and $set (eq (include "cluster.updateStrategy" .) "RollingUpdate") (lt $ready (int .Values.replicas)) -}}
{{- fail (printf "only %d of %d pods are ready, and the upgrade would stop another one, which can cost the quorum. Bring all up first. If the upgrade is the repair, set updateStrategy=OnDelete and delete the pods yourself, first those that are not ready (docs/kubernetes.md)" $ready (int .Values.replicas)) -}}
{{- end -}}
{{- end -}}
