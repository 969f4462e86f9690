{{- if include "cluster.workers" . }}
{{- /* docs/operating/kubernetes-workers.md gives the reason for each rule, and a test compares the two. */}}
{{- $name := include "cluster.fullname" . }}
{{- $global := include "cluster.workers.globalName" . }}
{{- $worker := dict "root" . "account" $name }}
{{- $fencers := (.Values.workers).fencers }}
{{- $fencer := dict "root" . "account" (ternary $name (printf "%s-fencer" $name) (empty $fencers)) }}
{{- $issuer := dict "root" . "account" (printf "%s-issuer" $name) }}
{{ include "cluster.workers.role" (merge (dict "kind" "ClusterRole" "name" $global) $worker) }}
rules:
{{- if $fencers }}
  - { apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [create, get] }
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [pods], verbs: [list] }
  - { apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [list] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get] }
{{ include "cluster.workers.role" (merge (dict "kind" "ClusterRole" "name" (printf "%s.fencer" $global)) $fencer) }}
rules:
{{- end }}
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, watch, patch] }
  - { apiGroups: [""], resources: [pods], verbs: [list, delete] }
  - { apiGroups: [""], resources: [nodes/status, pods/status], verbs: [patch] }
  - { apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [list] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get] }
{{- if not $fencers }}
  - { apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [create, get] }
{{- end }}
{{ include "cluster.workers.role" (merge (dict "kind" "Role" "name" $global "namespace" "default") $fencer) }}
rules:
  - { apiGroups: [""], resources: [events], verbs: [create] }
{{ include "cluster.workers.role" (merge (dict "kind" "Role" "name" $name) $worker) }}
rules:
  - { apiGroups: [""], resources: [pods], verbs: [watch{{ if $fencers }}, delete{{ end }}] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-members], verbs: [get] }
  - { apiGroups: [apps], resources: [daemonsets], resourceNames: [{{ $name }}], verbs: [get] }
{{ include "cluster.workers.role" (merge (dict "kind" "ClusterRole" "name" (printf "%s.issuer" $global)) $issuer) }}
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [list] }
  - { apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [list] }
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests/approval, certificatesigningrequests/status]
    verbs: [patch]
  - apiGroups: [certificates.k8s.io]
    resources: [signers]
    resourceNames: [cluster.internal/{{ $global }}]
    verbs: [approve, sign]
{{ include "cluster.workers.role" (merge (dict "kind" "Role" "name" $issuer.account) $issuer) }}
rules:
  - { apiGroups: [""], resources: [secrets], resourceNames: [{{ $name }}-ca], verbs: [get, patch] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-members], verbs: [get, patch] }
  - { apiGroups: [apps], resources: [daemonsets], resourceNames: [{{ $name }}], verbs: [get] }
{{- end }}
