# refused: serviceAccount
mode: workers
serviceAccount: { name: other }
