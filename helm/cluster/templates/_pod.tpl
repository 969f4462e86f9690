{{/* The pod of a daemon. Called with root and, for a pod that is bound to a machine, the Kubernetes node's name. */}}
{{- define "cluster.podTemplate" -}}
{{- $root := .root -}}
{{- $values := .root.Values -}}
metadata:
  labels:
    {{- with $values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "cluster.selectorLabels" $root | nindent 4 }}
  annotations:
    {{- with $values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    # The daemon reads its file at start only.
    checksum/config: {{ include (print $root.Template.BasePath "/configmap.yaml") $root | sha256sum }}
spec:
  serviceAccountName: {{ include "cluster.serviceAccount" $root }}
  # Kubernetes would hand it to every container.
  automountServiceAccountToken: false
  {{- with $values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $values.priorityClassName }}
  priorityClassName: {{ . }}
  {{- end }}
  terminationGracePeriodSeconds: {{ include "cluster.gracePeriodSeconds" $values.terminationGracePeriodSeconds }}
  {{- if $values.sidecars }}
  # The daemon must see whether processes that held locks have ended.
  shareProcessNamespace: true
  {{- end }}
  {{- $security := dict "runAsNonRoot" true "runAsUser" 10001 "seccompProfile" (dict "type" "RuntimeDefault") }}
  {{- $_ := merge $security (dict "runAsGroup" 10001 "fsGroup" 10001 "fsGroupChangePolicy" "OnRootMismatch") }}
  {{- include "cluster.podSecurity" (list $root $security) | nindent 2 }}
  {{- include "cluster.placement" . | nindent 2 }}
  {{- if $values.sidecars }}
  # What Kubernetes calls a sidecar: it starts before the others, and is asked to end when they have. Asked with them, it could cut their grace period short.
  initContainers:
    - name: clusterd
      restartPolicy: Always
  {{- else }}
  containers:
    - name: clusterd
  {{- end }}
      image: {{ include "cluster.image" $root | quote }}
      imagePullPolicy: {{ $values.image.pullPolicy }}
      command: [clusterd]
      args: [--config, /etc/cluster/config/$(POD_NAME).yaml]
      env:
        - name: POD_NAME
          valueFrom: { fieldRef: { fieldPath: metadata.name } }
        - name: CLUSTER_MACHINE
          valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
        {{- /* The agent `kubernetes` alone powers nothing off. */}}
        {{- if or $values.fencing.devices (not $values.fencing.kubernetes.enabled) }}
        {{- include "cluster.kubeletVariables" $root | nindent 8 }}
        {{- end }}
        # For clusterctl by 'kubectl exec'.
        - { name: CLUSTER_ENDPOINT, value: "unix:/run/cluster-admin/api.sock" }
        {{- if ne $values.peerTls.mode "plain" }}
        - { name: CLUSTER_CA, value: /etc/cluster/pki/ca.crt }
        {{- end }}
        # The runtime's own sockets for debuggers; the root file system is read-only.
        - { name: DOTNET_EnableDiagnostics, value: "0" }
      {{- include "cluster.portsAndProbes" $root | nindent 6 }}
      resources:
        {{- toYaml $values.resources | nindent 8 }}
      securityContext:
        {{- with $values.securityContext }}{{ toYaml . | nindent 8 }}{{ end }}
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: data, mountPath: /var/lib/cluster }
        - { name: config, mountPath: /etc/cluster/config, readOnly: true }
        {{- if ne $values.peerTls.mode "plain" }}
        - { name: pki, mountPath: /etc/cluster/pki, readOnly: true }
        {{- end }}
        {{- if $values.fencing.secretName }}
        - { name: secrets, mountPath: /etc/cluster/secrets, readOnly: true }
        {{- end }}
        {{- if $values.archive.secretName }}
        - { name: archive, mountPath: /etc/cluster/archive, readOnly: true }
        {{- end }}
        {{- if $values.fencing.kubernetes.enabled }}
        - { name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
        {{- end }}
        - { name: admin, mountPath: /run/cluster-admin }
        - { name: run, mountPath: /run/cluster }
        - { name: tmp, mountPath: /tmp }
  {{- if $values.sidecars }}
  containers:
  {{- end }}
    {{- /* Another user than the daemon's: processes of one user can read each other's files, keys too, where they see each other. The group opens the sockets. */}}
    {{- range $values.sidecars }}
    {{- $own := deepCopy . }}
    {{- if not (hasKey (default dict .securityContext) "runAsUser") }}
    {{- $own = merge $own (dict "securityContext" (dict "runAsUser" 10002)) }}
    {{- end }}
    {{- if not (hasKey . "livenessProbe") }}
    {{- $own = merge $own (include "cluster.lockdProbe" . | fromYaml) }}
    {{- end }}
    {{- toYaml (list $own) | nindent 4 }}
    {{- end }}
  volumes:
    - name: config
      configMap: { name: {{ include "cluster.fullname" $root }} }
    # Group and owner may read: the daemon refuses keys that others can.
    {{- if ne $values.peerTls.mode "plain" }}
    - name: pki
      secret: { secretName: {{ include "cluster.peerSecret" $root }}, defaultMode: 0440 }
    {{- end }}
    {{- with $values.fencing.secretName }}
    - name: secrets
      secret: { secretName: {{ . }}, defaultMode: 0440 }
    {{- end }}
    {{- with $values.archive.secretName }}
    - name: archive
      secret: { secretName: {{ . }}, defaultMode: 0440 }
    {{- end }}
    {{- if $values.fencing.kubernetes.enabled }}
    - name: account
      projected:
        defaultMode: 0440
        sources:
          - serviceAccountToken: { path: token }
          - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
    {{- end }}
    - name: admin
      emptyDir: { medium: Memory, sizeLimit: 1Mi }
    - name: run
      emptyDir: { medium: Memory, sizeLimit: 1Mi }
    - name: tmp
      emptyDir: { sizeLimit: 64Mi }
    {{- with $values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end -}}

{{/* For each container but clusterd and lockd. Called with a list: root, then its own requests of CPU and memory, if any. */}}
{{- define "cluster.helperResources" -}}
{{- $own := dict -}}
{{- with rest . }}{{ $_ := set $own "requests" (dict "cpu" (first .) "memory" (last .)) }}{{ end -}}
{{- toJson (mergeOverwrite $own (default dict (first .).Values.helperResources)) -}}
{{- end -}}
