{{/* Refuses values that do not fit mode workers or the installed release. */}}
{{- define "cluster.workers.checks" -}}
{{- $name := include "cluster.fullname" . -}}
{{- $old := lookup "v1" "ConfigMap" .Release.Namespace $name -}}
{{- $installed := (dig "data" "clusterd.yaml" "" $old | fromYaml).cluster -}}
{{- if and $old (not $installed) -}}
{{- fail "mode can't go from statefulset to workers: it is fixed at install. Uninstall first" -}}
{{- end -}}
{{- if and $installed (ne $installed (include "cluster.id" .)) -}}
{{- fail (printf "clusterName can't go from %s to %s: it is in the workers' certificates" $installed (include "cluster.id" .)) -}}
{{- end -}}
{{- $host := include "cluster.host" . | fromJson -}}
{{- $standard := include "cluster.host" (dict "Values" dict) -}}
{{- range $key, $was := ternary dict (dig "metadata" "annotations" "cluster.internal/host" $standard $old | fromJson) (empty $old) -}}
{{- if ne $was (get $host $key) -}}
{{- $value := ternary $key (print "ports." $key) (eq $key "runFolder") -}}
{{- fail (printf "workers.%s can't go from %s to %s: it is fixed at install" $value $was (get $host $key)) -}}
{{- end -}}
{{- end -}}
{{- if ne (list $host.peer $host.api $host.locks (default 10250 .Values.kubeletPort | int | toString) | uniq | len) 4 -}}
{{- fail "workers.ports must differ from each other and from kubeletPort" -}}
{{- end -}}
{{- if semverCompare "<1.30.0-0" .Capabilities.KubeVersion.Version -}}
{{- fail "mode workers needs Kubernetes 1.30 or later, whose tokens name a pod's Node" -}}
{{- end -}}
{{- with .Values -}}
{{- $misfits := list
  (list "replicas" (ne (int .replicas) 3) "nodeSelector chooses the workers, and quorum.votersWanted how many vote")
  (list "peerTls.mode" (eq .peerTls.mode "plain") "links on the host's network always use TLS")
  (list "peerTls.secretName" .peerTls.secretName "the issuer makes the certificates")
  (list "consensus.engine" (ne (include "cluster.engine" $) "built-in") "only built-in has members that do not vote")
  (list "quorum.twoNode" (.quorum).twoNode "the number of workers is not fixed")
  (list "groups.lateMember" (eq (default "" (.groups).lateMember) "fence") "a pod that starts slowly would get its worker fenced")
  (list "machines" (or (.machines).nodes (.machines).pinned (.machines).identities) "each daemon identifies its own machine")
  (list "fencing.kubernetes" .fencing.kubernetes.enabled "pods are released only after their machine has stopped")
  (list "storage.className" (.storage).className "the data is in a folder of each worker")
  (list "affinity.podAffinity" (.affinity).podAffinity "every selected worker needs its daemon")
  (list "affinity.podAntiAffinity" (.affinity).podAntiAffinity "every selected worker needs its daemon")
  (list "podSecurityContext.runAsUser" (.podSecurityContext).runAsUser "the host's folders belong to root")
  (list "podSecurityContext.runAsNonRoot" (.podSecurityContext).runAsNonRoot "the host's folders belong to root")
  (list "sidecars" .sidecars "any pod can lock by mounting the worker's /run/lockd")
  (list "extraVolumes" .extraVolumes "there are no sidecars to mount them")
  (list "tolerations" .tolerations "the daemons tolerate every taint, and the issuer has workers.issuer.tolerations")
  (list "networkPolicy" (or .networkPolicy.apiFrom .networkPolicy.extraIngress) "policies do not cover the host's network")
-}}
{{- range $misfits -}}
{{- if index . 1 }}{{ fail (printf "%s does not fit mode workers: %s. Leave it out" (first .) (last .)) }}{{ end -}}
{{- end -}}
{{- if ne (include "cluster.serviceAccount" $) $name -}}
{{- fail (printf "serviceAccount.name must be %s in mode workers: the issuer admits only that account" $name) -}}
{{- end -}}
{{- $monitor := .monitoring.serviceMonitor -}}
{{- if and $monitor.enabled (not $monitor.tokenSecret) (eq (include "cluster.anonymous" $) "none") -}}
{{- fail "Prometheus could not read the metrics; set monitoring.serviceMonitor.tokenSecret, or api.anonymous: viewer" -}}
{{- end -}}
{{- if and (not .fencing.secretName) (contains "file:/etc/cluster/secrets/" (toJson .fencing.devices)) -}}
{{- fail "fencing.devices refers to /etc/cluster/secrets, where nothing is mounted; set fencing.secretName" -}}
{{- end -}}
{{- range $device := .fencing.devices -}}
{{- range .targets -}}
{{- if not (regexMatch "^[-a-z0-9.]+$" .) -}}
{{- fail (printf "fencing.devices: %s has %s among its targets; name a Node as 'kubectl get nodes' does" $device.name .) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and (.workers).fencers (lt (len .workers.fencers) 4) -}}
{{- fail "workers.fencers needs at least four Nodes, because three others probe each worker's device" -}}
{{- end -}}
{{- if has (.workers).runFolder (list "/run/lockd" "/run/cluster" "/run/cluster-admin" "/run/cluster-fencer") -}}
{{- fail "workers.runFolder names a folder of the default installation, which pods may mount; choose another name" -}}
{{- end -}}
{{- with (.workers).fenceNotReadyAfter -}}
{{- $_ := include "cluster.milliseconds" (dict "key" "workers.fenceNotReadyAfter" "text" . "minSeconds" 30) -}}
{{- end -}}
{{- if regexMatch "(?i)late-holder[ =:]+(kill|fence)" (join " " ((.workers).lockd).args) -}}
{{- fail "workers.lockd.args sets late-holder, which a slow rollout would apply to healthy holders; leave it out" -}}
{{- end -}}
{{- end -}}
{{- end -}}
