# refused: storage.size
storage: { size: "10" }
