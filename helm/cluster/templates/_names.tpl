{{/* Names, labels and addresses. */}}

{{/* Not empty in mode workers. Values that --reuse-values keeps from an older chart name no mode. */}}
{{- define "cluster.workers" -}}
{{- if eq (default "" .Values.mode) "workers" }}true{{ end -}}
{{- end -}}

{{- define "cluster.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{/* Pods are called by it, and their host name has 63 characters without dots; "-0-0" must fit behind. */}}
{{- define "cluster.fullname" -}}
{{- $name := include "cluster.name" . -}}
{{- $full := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) -}}
{{- default $full .Values.fullnameOverride | replace "." "-" | trunc 45 | trimSuffix "-" -}}
{{- end -}}

{{- define "cluster.id" -}}
{{- default (.Release.Name | replace "." "-") .Values.clusterName -}}
{{- end -}}

{{- define "cluster.selectorLabels" -}}
app.kubernetes.io/name: {{ include "cluster.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: daemon
{{- end -}}

{{/* Everything but pods and their selectors. Called with the component's name. */}}
{{- define "cluster.labels" -}}
app.kubernetes.io/name: {{ include "cluster.name" .root }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" }}
{{- end -}}

{{- define "cluster.headless" -}}
{{ include "cluster.fullname" . }}-peers
{{- end -}}

{{/* In full: so a pod's own name stands in its /etc/hosts, and it can listen there before the name server knows it. */}}
{{- define "cluster.domain" -}}
{{ include "cluster.headless" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The API shows the node's own certificate, if it has one. */}}
{{- define "cluster.scheme" -}}
{{- ternary "http" "https" (eq .Values.peerTls.mode "plain") -}}
{{- end -}}

{{- define "cluster.peerSecret" -}}
{{- default (printf "%s-peers" (include "cluster.fullname" .)) .Values.peerTls.secretName -}}
{{- end -}}

{{- define "cluster.serviceAccount" -}}
{{- default (ternary (include "cluster.fullname" .) "default" .Values.serviceAccount.create) .Values.serviceAccount.name -}}
{{- end -}}

{{- define "cluster.image" -}}
{{- if .Values.image.digest -}}
{{ .Values.image.repository }}@{{ .Values.image.digest }}
{{- else -}}
{{ .Values.image.repository }}:{{ default .Chart.AppVersion .Values.image.tag }}
{{- end -}}
{{- end -}}

{{/* Kubernetes would exchange the pods of several StatefulSets at once, so those that are bound to a machine are left to the operator. */}}
{{- define "cluster.updateStrategy" -}}
{{- ternary "OnDelete" .Values.updateStrategy (not (empty (include "cluster.pinned" .))) -}}
{{- end -}}

{{/* A pod's name by its number. A pinned pod is the first of its own StatefulSet. */}}
{{- define "cluster.pod" -}}
{{ include "cluster.fullname" .root }}-{{ .number }}{{ if include "cluster.pinned" .root }}-0{{ end }}
{{- end -}}
