# refused: always use TLS
mode: workers
peerTls: { mode: plain }
