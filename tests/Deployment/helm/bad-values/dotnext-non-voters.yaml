# refused: quorum.votersWanted
consensus: { engine: dotnext }
quorum: { votersWanted: 1 }
