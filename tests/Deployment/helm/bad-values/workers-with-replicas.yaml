# refused: replicas
mode: workers
replicas: 5
