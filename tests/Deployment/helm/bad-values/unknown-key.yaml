# refused: replica
replica: 5
