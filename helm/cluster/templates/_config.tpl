{{/* The consensus engine. Values that 'helm upgrade --reuse-values' keeps from an older chart name none. */}}
{{- define "cluster.engine" -}}
{{- default "built-in" (default dict .Values.consensus).engine -}}
{{- end -}}

{{- define "cluster.anonymous" -}}
{{- default (ternary "viewer" "none" (empty (include "cluster.workers" .))) .Values.api.anonymous -}}
{{- end -}}

{{/* The daemon's file of one pod. Called with root and the pod's number. */}}
{{- define "cluster.config" -}}
{{- $root := .root -}}
{{- $values := .root.Values -}}
{{- $self := include "cluster.pod" . -}}
# CLUSTER_PLACEMENT={{ include "cluster.daemonPlacement" $root }}
cluster: {{ include "cluster.id" $root | quote }}
node: {{ $self }}
nodes:
{{- range $number := until (int $values.replicas) }}
  {{- $pod := include "cluster.pod" (dict "root" $root "number" $number) }}
  - { id: {{ add $number 1 }}, name: {{ $pod }}, address: "{{ $pod }}.{{ include "cluster.domain" $root }}:7100" }
{{- end }}
dataDirectory: /var/lib/cluster
{{- if ne (include "cluster.engine" $root) "built-in" }}
consensus: { engine: {{ include "cluster.engine" $root }} }
{{- end }}
{{- if eq $values.peerTls.mode "plain" }}
peerTls: plain
{{- else }}
peerTls:
  ca: /etc/cluster/pki/ca.crt
  certificate: /etc/cluster/pki/{{ $self }}.crt
  key: /etc/cluster/pki/{{ $self }}.key
{{- end }}
api:
  # Probes, Prometheus and the service come from outside the pod.
  listen: "{{ ternary "[::]" "0.0.0.0" $values.api.ipv6 }}:7200"
  {{- if eq $values.peerTls.mode "plain" }}
  allowPlainRemote: true
  {{- else }}
  tls:
    certificate: /etc/cluster/pki/{{ $self }}.crt
    key: /etc/cluster/pki/{{ $self }}.key
  {{- end }}
  anonymous: {{ include "cluster.anonymous" $root }}
  maxConnections: {{ int $values.api.maxConnections }}
  advertise: "{{ include "cluster.scheme" $root }}://{{ $self }}.{{ include "cluster.domain" $root }}:7200"
  # Apart from the members' socket: who opens this one is an admin, and can have a fence agent send the daemon's secrets anywhere.
  socket: /run/cluster-admin/api.sock
members:
  socket: /run/cluster/members.sock
{{- include "cluster.settings" $root }}
{{- end -}}

{{/* The part of the daemon's file that both modes have. */}}
{{- define "cluster.settings" -}}
{{- $root := . -}}
{{- $values := .Values -}}
{{- if include "cluster.workers" . -}}
{{- $values = merge (toJson .Values | fromJson) (dict "quorum" (dict "votersWanted" 5)) -}}
{{- end -}}
{{- if kindIs "map" $values.timing }}
timing: {{ toJson $values.timing }}
{{- else }}
timing: {{ default "lan" $values.timing }}
{{- end }}
{{- range $section := list "quorum" "groups" "limits" }}
{{- with get $values $section }}
{{ $section }}:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
fencing:
  onDown: {{ $values.fencing.onDown }}
  {{- with omit $values.fencing "onDown" "devices" "secretName" "kubernetes" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  {{- $devices := include "cluster.devices" $root | fromJsonArray }}
  {{- if $values.fencing.kubernetes.enabled }}
    {{- range $number, $node := $values.fencing.kubernetes.nodes }}
      {{- $parameters := dict "node" $node "evidence" $values.fencing.kubernetes.evidence }}
      {{- with $values.fencing.kubernetes.cuttingDrivers }}
        {{- $_ := set $parameters "cuttingDrivers" (join "," .) }}
      {{- end }}
      {{- $target := include "cluster.pod" (dict "root" $root "number" $number) }}
      {{- /* Behind the devices above, which may switch power and so prove more. */}}
      {{- $device := dict "name" (printf "kubernetes-%d" $number) "agent" "kubernetes" "targets" (list $target) "level" 9 "parameters" $parameters }}
      {{- $devices = append $devices $device }}
    {{- end }}
  {{- end }}
  {{- with $devices }}
  devices:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- if $values.archive.connection }}
archive:
  connection: {{ $values.archive.connection | quote }}
  {{- if $values.archive.secretName }}
  password: "file:/etc/cluster/archive/password"
  {{- end }}
  schema: {{ $values.archive.schema }}
  {{- if $values.archive.retentionMonths }}
  retentionMonths: {{ int $values.archive.retentionMonths }}
  {{- end }}
{{- end }}
logLevel: {{ $values.logLevel }}
{{- end -}}
