<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Matriarch router</short>
  <description>Connections of applications to the primary and to the replicas.</description>
  <port protocol="tcp" port="5000"/>
  <port protocol="tcp" port="5001"/>
</service>
