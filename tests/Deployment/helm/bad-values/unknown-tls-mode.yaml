# refused: peerTls.mode
peerTls: { mode: none }
