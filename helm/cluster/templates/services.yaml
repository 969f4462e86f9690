{{- /* Ports of the daemon go by number, in the network policy too: names are not everywhere looked for among init containers, of which it may be one. */ -}}
{{- $host := include "cluster.host" . | fromJson -}}
# The pods' own names. A daemon is not ready before it has found the others, so names must be there before that.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "cluster.headless" . }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" . "component" "peers") | nindent 4 }}
spec:
  clusterIP: None
  # A daemon listens at one address of its name. Where pods have two, that may be either, so the others must learn both.
  ipFamilyPolicy: PreferDualStack
  publishNotReadyAddresses: true
  selector:
    {{- include "cluster.selectorLabels" . | nindent 4 }}
  ports:
    - { name: peer, port: {{ $host.peer }}, targetPort: {{ $host.peer }}, protocol: TCP }
    - { name: pulse, port: {{ $host.peer }}, targetPort: {{ $host.peer }}, protocol: UDP }
    - { name: api, port: {{ $host.api }}, targetPort: {{ $host.api }}, protocol: TCP }
---
# Any daemon that holds a lease, for clusterctl and other clients of the API.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "cluster.fullname" . }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" . "component" "api") | nindent 4 }}
spec:
  selector:
    {{- include "cluster.selectorLabels" . | nindent 4 }}
  ports:
    - { name: api, port: {{ $host.api }}, targetPort: {{ $host.api }}, protocol: TCP }
