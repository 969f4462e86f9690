# refused: replicas
replicas: 9
