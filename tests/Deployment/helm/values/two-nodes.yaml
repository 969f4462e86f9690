replicas: 2
evenReplicasReason: there are two machines, and each can switch the other off
quorum: { twoNode: true, twoNodeDelay: 5s }
