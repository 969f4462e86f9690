# The history in a PostgreSQL elsewhere.
archive:
  connection: Host=postgres.db;Database=cluster;Username=cluster;SSL Mode=VerifyFull;Root Certificate=/etc/cluster/archive/ca.crt
  secretName: archive
  retentionMonths: 24
