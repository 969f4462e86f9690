# refused: networkPolicy
mode: workers
networkPolicy: { apiFrom: [{ podSelector: {} }] }
