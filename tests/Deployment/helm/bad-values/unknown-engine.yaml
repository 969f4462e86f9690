# refused: consensus.engine
consensus: { engine: etcd }
