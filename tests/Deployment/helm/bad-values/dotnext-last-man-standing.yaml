# refused: quorum.lastManStanding
consensus: { engine: dotnext }
quorum: { lastManStanding: true }
