# refused: serviceAccount.name
fencing: { kubernetes: { enabled: true, nodes: [worker-a, worker-b, worker-c] } }
serviceAccount: { create: false }
