# refused: app.kubernetes.io/name
podLabels: { app.kubernetes.io/name: other }
