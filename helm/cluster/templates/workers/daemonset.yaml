{{- if include "cluster.workers" . }}
{{- include "cluster.workers.checks" . }}
{{- $name := include "cluster.fullname" . }}
{{- $config := include "cluster.workers.config" . }}
{{- $worker := printf "%s, --state, /var/lib/cluster" (include "cluster.workers.release" .) }}
{{- $account := "{ name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }" }}
{{- $fencers := (.Values.workers).fencers }}
{{- $secrets := dict "secrets" (or $fencers .Values.fencing.secretName) "archive" .Values.archive.secretName }}
{{- $host := include "cluster.host" . | fromJson }}
{{- $lockd := default dict (.Values.workers).lockd }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" . "component" "daemon") | nindent 4 }}
  annotations:
    cluster.internal/host: {{ toJson $host | quote }}
data:
  clusterd.yaml: |
    {{- $config | nindent 4 }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "cluster.labels" (dict "root" . "component" "daemon") | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "cluster.selectorLabels" . | nindent 6 }}
  # Time for lockd to join its lock spaces again.
  minReadySeconds: 10
  updateStrategy:
    type: {{ .Values.updateStrategy }}
    # A pod that is down for another reason counts too, so a rollout never stops a second voter.
    rollingUpdate: { maxUnavailable: 1, maxSurge: 0 }
  template:
    metadata:
      labels:
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- include "cluster.selectorLabels" . | nindent 8 }}
      annotations:
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        kubectl.kubernetes.io/default-container: clusterd
        checksum/config: {{ sha256sum $config | quote }}
    spec:
      {{- include "cluster.workers.pod" . | nindent 6 }}
      hostPID: true
      serviceAccountName: {{ $name }}
      # Kubernetes would hand it to lockd too.
      automountServiceAccountToken: false
      priorityClassName: {{ default "system-node-critical" .Values.priorityClassName }}
      terminationGracePeriodSeconds: {{ include "cluster.gracePeriodSeconds" .Values.terminationGracePeriodSeconds }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      # Also out-of-service, which is removed only after this pod has rejoined.
      tolerations: [{ operator: Exists }]
      {{- with (.Values.affinity).nodeAffinity }}
      affinity: { nodeAffinity: {{ toJson . }} }
      {{- end }}
      {{- include "cluster.podSecurity" (list . (dict "runAsUser" 0 "runAsGroup" 0)) | nindent 6 }}
      initContainers:
        - name: enroll
          {{- include "cluster.workers.container" (list .) | nindent 10 }}
          command: [clusterctl, kubernetes, enroll]
          args: [{{ $worker }}, --node, $(NODE_NAME), --address, $(HOST_IP), --common, /etc/cluster/common/clusterd.yaml
            {{- if ne $host.peer "7100" }}, --peer-port, {{ quote $host.peer }}{{ end }}
            {{- if ne $host.api "7200" }}, --api-port, {{ quote $host.api }}{{ end }}]
          env:
            - { name: NODE_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - { name: HOST_IP, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }
          resources: {{ include "cluster.helperResources" (list . "100m" "32Mi") }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/cluster }
            - { name: config, mountPath: /etc/cluster/common, readOnly: true }
            - {{ $account }}
      containers:
        - name: clusterd
          {{- include "cluster.workers.container" (list . "IPC_LOCK" "SYS_NICE") | nindent 10 }}
          command: [clusterd]
          args: [--config, /var/lib/cluster/clusterd.yaml, --hand-over, --stop-socket, /run/lockd/stop.sock]
          env:
            {{- include "cluster.kubeletVariables" . | nindent 12 }}
            # For clusterctl by 'kubectl exec'.
            - { name: CLUSTER_ENDPOINT, value: "unix:/run/cluster-admin/api.sock" }
            - { name: CLUSTER_CA, value: /var/lib/cluster/pki/ca.crt }
          {{- include "cluster.portsAndProbes" . | nindent 10 }}
          lifecycle:
            preStop:
              exec:
                command: [clusterctl, kubernetes, depart, {{ $worker }}, --socket, /run/cluster-admin/api.sock]
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/cluster }
            - { name: admin, mountPath: /run/cluster-admin }
            - { name: members, mountPath: /run/cluster }
            - { name: lockd, mountPath: /run/lockd }
            - { name: tmp, mountPath: /tmp }
            - {{ $account }}
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - { name: {{ $volume }}, mountPath: /etc/cluster/{{ $volume }}, readOnly: true }
            {{- end }}
            {{- end }}
        - name: lockd
          {{- include "cluster.workers.container" (list . "IPC_LOCK") | nindent 10 }}
          command: [lockd]
          args:
            - --membership-socket=/run/cluster/members.sock
            - --client-socket=/run/lockd/lockd.sock
            - --grpc-socket=/run/lockd/grpc.sock
            - --stop-socket=/run/lockd/stop.sock
            - --socket-mode=666
            - --listen={{ ternary "[::]" "0.0.0.0" .Values.api.ipv6 }}:{{ $host.locks }}
            - --replay-window=600
            - --stay
            {{- range $lockd.args }}
            - {{ ternary . (toJson .) (kindIs "string" .) | quote }}
            {{- end }}
          ports:
            - { name: locks, containerPort: {{ $host.locks }}, protocol: TCP }
          resources: {{ toJson $lockd.resources }}
          volumeMounts:
            - { name: members, mountPath: /run/cluster }
            - { name: lockd, mountPath: /run/lockd }
        - name: renew
          {{- include "cluster.workers.container" (list .) | nindent 10 }}
          command: [clusterctl, kubernetes, renew]
          args: [{{ $worker }}, --pod, $(POD_NAME), --pod-uid, $(POD_UID), --socket, /run/cluster-admin/api.sock]
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_UID, valueFrom: { fieldRef: { fieldPath: metadata.uid } } }
          resources: {{ include "cluster.helperResources" (list . "10m" "32Mi") }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/cluster }
            - { name: admin, mountPath: /run/cluster-admin, readOnly: true }
            - {{ $account }}
      volumes:
        - { name: data, hostPath: { path: {{ include "cluster.workers.hostFolder" . }}, type: DirectoryOrCreate } }
        - { name: admin, hostPath: { path: {{ $host.runFolder }}/cluster-admin, type: DirectoryOrCreate } }
        - { name: members, hostPath: { path: {{ $host.runFolder }}/cluster, type: DirectoryOrCreate } }
        - { name: lockd, hostPath: { path: {{ $host.runFolder }}/lockd, type: DirectoryOrCreate } }
        - { name: tmp, emptyDir: { medium: Memory, sizeLimit: 64Mi } }
        - { name: config, configMap: { name: {{ $name }} } }
        - name: account
          projected:
            defaultMode: 0400
            sources:
              # With this number, the API server by default extends the token, which then outlasts an outage of the kubelet.
              - serviceAccountToken: { path: token, expirationSeconds: 3607 }
              - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
        {{- range $volume, $secret := $secrets }}
        {{- if and $fencers (eq $volume "secrets") }}
        # Empty, except on the fencers.
        - { name: secrets, hostPath: { path: {{ $host.runFolder }}/cluster-fencer, type: DirectoryOrCreate } }
        {{- else if $secret }}
        - { name: {{ $volume }}, secret: { secretName: {{ quote $secret }}, defaultMode: 0400 } }
        {{- end }}
        {{- end }}
{{- end }}
