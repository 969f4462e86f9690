apiVersion: v2
name: cluster
description: Cluster membership, fencing and quorum, one daemon a pod
type: application
version: 0.8.0
appVersion: "0.8.0"
kubeVersion: ">=1.29.0-0"
keywords: [membership, quorum, fencing, locks]
