<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>clusterd</short>
  <description>Membership, the API and locks between the nodes of a cluster.</description>
  <port protocol="tcp" port="7100"/>
  <port protocol="udp" port="7100"/>
  <port protocol="tcp" port="7200"/>
  <port protocol="tcp" port="7300"/>
</service>
