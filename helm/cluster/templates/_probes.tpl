{{/* Of the daemon's container. The defaults are for values that --reuse-values keeps from an older chart. */}}
{{- define "cluster.portsAndProbes" -}}
{{- $scheme := include "cluster.scheme" . | upper -}}
{{- $live := default dict .Values.livenessProbe -}}
{{- $ready := default dict .Values.readinessProbe -}}
ports:
  - { name: peer, containerPort: 7100, protocol: TCP }
  - { name: pulse, containerPort: 7100, protocol: UDP }
  - { name: api, containerPort: 7200, protocol: TCP }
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

{{/* Where the others ask whether the machine of a silent daemon runs, so that a failed probe does not power it off. */}}
{{- define "cluster.kubeletVariables" -}}
- { name: HOST_IP, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }
- { name: CLUSTER_KUBELET, value: "$(HOST_IP):{{ default 10250 .Values.kubeletPort | int }}" }
{{- end -}}
