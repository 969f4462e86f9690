# refused: archive.connection
archive: { connection: "Host=db;Username=cluster;Password=s3cret" }
