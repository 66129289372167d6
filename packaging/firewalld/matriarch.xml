<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Matriarch</short>
  <description>A database node: Raft, PostgreSQL and the REST API.</description>
  <port protocol="tcp" port="2380"/>
  <port protocol="tcp" port="5432"/>
  <port protocol="tcp" port="8008"/>
</service>
