# One node, with certificates.
replicas: 1
