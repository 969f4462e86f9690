<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>cluster-dlmd</short>
  <description>The kernel's lock manager and POSIX locks. Only for the nodes: port 21064 is not authenticated.</description>
  <port protocol="tcp" port="21064"/>
  <port protocol="sctp" port="21064"/>
  <port protocol="tcp" port="21065"/>
</service>
