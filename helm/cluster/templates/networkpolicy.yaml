{{- if and .Values.networkPolicy.enabled (not (include "cluster.workers" .)) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "cluster.fullname" . }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" . "component" "daemon") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "cluster.selectorLabels" . | nindent 6 }}
  # Nothing is said of what the pods may reach: fence devices can be anywhere.
  policyTypes: [Ingress]
  ingress:
    # The daemons among themselves.
    - from:
        - podSelector:
            matchLabels:
              {{- include "cluster.selectorLabels" . | nindent 14 }}
      ports:
        - { port: 7100, protocol: TCP }
        - { port: 7100, protocol: UDP }
        - { port: 7200, protocol: TCP }
    # The API: the pod of 'helm test', and whom the values name. Probes come from the machine itself, which is always let in.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: {{ .Release.Name }}
              app.kubernetes.io/component: test
        {{- with .Values.networkPolicy.apiFrom }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - { port: 7200, protocol: TCP }
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
