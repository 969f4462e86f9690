consensus: { engine: dotnext }
