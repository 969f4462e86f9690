# refused: quorum.twoNode
consensus: { engine: dotnext }
quorum: { twoNode: true }
