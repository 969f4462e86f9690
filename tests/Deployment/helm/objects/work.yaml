# A pod and an attached volume on the machine worker-b.
apiVersion: v1
kind: Namespace
metadata: { name: work }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: default, namespace: work }
---
apiVersion: v1
kind: Pod
metadata: { name: database, namespace: work }
spec:
  nodeName: worker-b
  containers: [{ name: database, image: "example/database:1" }]
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: { name: shared, finalizers: [external-attacher/example-com] }
spec: { attacher: example.com, nodeName: worker-b, source: { persistentVolumeName: shared } }
