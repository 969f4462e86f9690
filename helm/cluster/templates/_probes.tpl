{{/* Of the daemon's container. The defaults are for values that --reuse-values keeps from an older chart. */}}
{{- define "cluster.portsAndProbes" -}}
{{- $scheme := include "cluster.scheme" . | upper -}}
{{- $live := default dict .Values.livenessProbe -}}
{{- $ready := default dict .Values.readinessProbe -}}
{{- $host := include "cluster.host" . | fromJson -}}
ports:
  - { name: peer, containerPort: {{ $host.peer }}, protocol: TCP }
  - { name: pulse, containerPort: {{ $host.peer }}, protocol: UDP }
  - { name: api, containerPort: {{ $host.api }}, protocol: TCP }
# A long log takes its time to be read. Sidecars wait for this, so it asks for no quorum.
startupProbe:
  httpGet: { path: /healthz/live, port: api, scheme: {{ $scheme }} }
  periodSeconds: 2
  timeoutSeconds: {{ default 5 $ready.timeoutSeconds }}
  failureThreshold: 150
{{- if dig "enabled" true $live }}
livenessProbe:
  httpGet: { path: /healthz/live, port: api, scheme: {{ $scheme }} }
  periodSeconds: {{ default 10 $live.periodSeconds }}
  timeoutSeconds: {{ default 5 $live.timeoutSeconds }}
  failureThreshold: {{ default 6 $live.failureThreshold }}
  # A daemon that hangs does not act on SIGTERM, and locks wait until it is replaced.
  terminationGracePeriodSeconds: 15
{{- end }}
readinessProbe:
  httpGet: { path: /healthz/ready, port: api, scheme: {{ $scheme }} }
  periodSeconds: {{ default 5 $ready.periodSeconds }}
  timeoutSeconds: {{ default 5 $ready.timeoutSeconds }}
  failureThreshold: {{ default 2 $ready.failureThreshold }}
{{- end -}}

{{/*
Called with a sidecar; empty unless that runs lockd. The probe itself kills a lockd that the daemon has found hung. The kubelet
is not to act on failures, because a probe also fails on a starved machine, or with the lockd of an older image.
*/}}
{{- define "cluster.lockdProbe" -}}
{{- $line := concat (default list .command) (default list .args) | join " " -}}
{{- $program := regexFind "(^|\\s)(/\\S*/)?lockd\\s+(\\\\\\s+)?--" $line | trim | regexFind "^\\S+" -}}
{{- $folder := "" -}}
{{- range .volumeMounts }}{{ if and (eq .name "run") (not .subPath) }}{{ $folder = .mountPath }}{{ end }}{{ end -}}
{{- if and $folder (or (eq .name "lockd") (contains "--client-socket" $line)) -}}
livenessProbe:
  exec: { command: {{ list (default "lockd" $program) "--end-hung" (clean (print $folder "/members.sock")) | toJson }} }
  periodSeconds: 5
  timeoutSeconds: 30
  failureThreshold: 2147483647
{{- end -}}
{{- end -}}

{{/* Where the others ask whether the machine of a silent daemon runs, so that a failed probe does not power it off. */}}
{{- define "cluster.kubeletVariables" -}}
- { name: HOST_IP, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }
- { name: CLUSTER_KUBELET, value: "$(HOST_IP):{{ default 10250 .Values.kubeletPort | int }}" }
{{- end -}}
