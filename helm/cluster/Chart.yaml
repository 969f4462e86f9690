apiVersion: v2
name: cluster
description: Cluster membership, fencing and quorum, with one daemon for each worker or in a StatefulSet
type: application
version: 0.10.0
appVersion: "0.10.0"
kubeVersion: ">=1.29.0-0"
keywords: [membership, quorum, fencing, locks]
