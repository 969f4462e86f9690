# refused: podLabels
podLabels: { app.kubernetes.io/name: other }
