# refused: evenReplicasReason
replicas: 4
