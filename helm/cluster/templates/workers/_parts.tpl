{{/* The daemons' common file. Enrollment adds each worker's name, address, certificate and peers. */}}
{{- define "cluster.workers.config" -}}
cluster: {{ include "cluster.id" . | quote }}
api:
  anonymous: {{ include "cluster.anonymous" . }}
  maxConnections: {{ int .Values.api.maxConnections }}
  socket: /run/cluster-admin/api.sock
members:
  socket: /run/cluster/members.sock
kubernetes: {
  {{- with (.Values.workers).fencers }} fencers: {{ toJson . }}, tokenFile: /etc/cluster/secrets/.token, {{ end }}
  {{- with (.Values.workers).fenceNotReadyAfter }} fenceNotReadyAfter: {{ quote . }} {{ end -}} }
{{- include "cluster.settings" . }}
{{- end -}}

{{/* For what belongs to no namespace. No namespace has a dot, so two releases never share it. */}}
{{- define "cluster.workers.globalName" -}}
{{ .Release.Namespace }}.{{ include "cluster.fullname" . }}
{{- end -}}

{{- define "cluster.workers.hostFolder" -}}
/var/lib/cluster-{{ .Release.Namespace }}-{{ include "cluster.fullname" . }}
{{- end -}}

{{/*
What an installation takes of each worker, as JSON: its ports, and the folder of its sockets. Pods of the other mode have their
own network. The defaults are also for values that --reuse-values keeps from an older chart.
*/}}
{{- define "cluster.host" -}}
{{- $given := ternary (default dict .Values.workers) dict (not (empty (include "cluster.workers" .))) -}}
{{- $ports := default dict $given.ports -}}
{{- $host := dict "runFolder" (default "/run" $given.runFolder) -}}
{{- range $name, $port := dict "peer" 7100 "api" 7200 "locks" 7300 -}}
{{- $_ := set $host $name (get $ports $name | default $port | int | toString) -}}
{{- end -}}
{{- toJson $host -}}
{{- end -}}

{{/* The options by which 'clusterctl kubernetes' finds the release. */}}
{{- define "cluster.workers.release" -}}
--name, {{ include "cluster.fullname" . | quote }}, --namespace, {{ quote .Release.Namespace }}
{{- end -}}

{{/* What all pods have. They need neither the pod network nor the cluster's DNS. */}}
{{- define "cluster.workers.pod" -}}
hostNetwork: true
dnsPolicy: Default
enableServiceLinks: false
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- end -}}

{{/* Tolerations for a pod that may run on any worker that is alive. */}}
{{- define "cluster.workers.tolerations" -}}
- { operator: Exists, effect: NoSchedule }
# Matches no taint. It displaces the toleration that Kubernetes adds, with which the pod could be scheduled on a dead Node.
- { key: node.kubernetes.io/unreachable, value: never, effect: NoExecute }
{{- end -}}

{{/* What all containers have. Called with a list: root, and then the capabilities. */}}
{{- define "cluster.workers.container" -}}
image: {{ include "cluster.image" (first .) | quote }}
imagePullPolicy: {{ (first .).Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  {{- with (first .).Values.securityContext }}{{ toYaml . | nindent 2 }}{{ end }}
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  {{- if not ((first .).Values.securityContext).seccompProfile }}
  seccompProfile: {{ toJson (default (dict "type" "RuntimeDefault") ((first .).Values.podSecurityContext).seccompProfile) }}
  {{- end }}
  capabilities:
    drop: [ALL]
    {{- with rest . }}
    add: {{ toJson . }}
    {{- end }}
{{- end -}}

{{/* A binding, and its role up to the rules. Called with root, kind, name, account and, for a Role elsewhere, namespace. */}}
{{- define "cluster.workers.role" -}}
{{- $labels := include "cluster.labels" (dict "root" .root "component" "rbac") | fromYaml -}}
{{- $metadata := merge (pick . "name" "namespace") (dict "labels" $labels) -}}
{{- if eq .kind "Role" }}{{ $_ := merge $metadata (dict "namespace" .root.Release.Namespace) }}{{ end -}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}Binding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ .kind }}, name: {{ quote .name }} }
subjects:
  - { kind: ServiceAccount, name: {{ quote .account }}, namespace: {{ quote .root.Release.Namespace }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}
metadata:
  {{- toYaml $metadata | nindent 2 }}
{{- end -}}
