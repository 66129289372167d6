# Three members and HAProxy on one machine. From the root of the source tree, once the packages are built:
#   docker compose -f packaging/container/compose.yaml up --detach --build --wait
#   psql -h localhost -p 5000 -U postgres       # the primary; port 5001 routes to the replicas

x-member: &member
  image: matriarch
  build: &build
    context: ../..
    dockerfile: packaging/container/Dockerfile
  restart: unless-stopped
  # Static host names: an unresponsive DNS server would delay a failover.
  extra_hosts: &hosts
    node1: &node1 10.77.32.11
    node2: &node2 10.77.32.12
    node3: &node3 10.77.32.13
  # A primary stops PostgreSQL cleanly, and another member takes over. Docker would kill it after ten seconds.
  stop_grace_period: 2m
  # Parallel queries may need more than Docker's 64 MB.
  shm_size: 1gb
  healthcheck:
    test: [CMD, curl, -sfo, /dev/null, "http://127.0.0.1:8008/readiness"]
    interval: 2s
    retries: 60

x-variables: &variables
  PATRONI_SCOPE: main
  PATRONI_SUPERUSER_PASSWORD: change-me
  PATRONI_REPLICATION_PASSWORD: change-me-too
  PATRONI_RESTAPI_USERNAME: matriarch
  PATRONI_RESTAPI_PASSWORD: change-me-as-well

services:
  node1:
    <<: *member
    container_name: matriarch-node1
    networks: {default: {ipv4_address: *node1}}
    volumes: [node1:/var/lib/matriarch]
    environment:
      <<: *variables
      PATRONI_NAME: node1
      PATRONI_RESTAPI_CONNECT_ADDRESS: node1:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: node1:5432
      PATRONI_RAFT_SELF_ADDR: node1:2380
      PATRONI_RAFT_PARTNER_ADDRS: "[node2:2380, node3:2380]"

  node2:
    <<: *member
    container_name: matriarch-node2
    networks: {default: {ipv4_address: *node2}}
    volumes: [node2:/var/lib/matriarch]
    environment:
      <<: *variables
      PATRONI_NAME: node2
      PATRONI_RESTAPI_CONNECT_ADDRESS: node2:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: node2:5432
      PATRONI_RAFT_SELF_ADDR: node2:2380
      PATRONI_RAFT_PARTNER_ADDRS: "[node1:2380, node3:2380]"

  node3:
    <<: *member
    container_name: matriarch-node3
    networks: {default: {ipv4_address: *node3}}
    volumes: [node3:/var/lib/matriarch]
    environment:
      <<: *variables
      PATRONI_NAME: node3
      PATRONI_RESTAPI_CONNECT_ADDRESS: node3:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: node3:5432
      PATRONI_RAFT_SELF_ADDR: node3:2380
      PATRONI_RAFT_PARTNER_ADDRS: "[node1:2380, node2:2380]"

  haproxy:
    image: matriarch-haproxy
    container_name: matriarch-haproxy
    build:
      <<: *build
      target: haproxy
    restart: unless-stopped
    extra_hosts: *hosts
    ports: ["127.0.0.1:5000-5001:5000-5001"]

networks:
  default: {ipam: {config: [{subnet: 10.77.32.0/24}]}}

volumes:
  node1:
  node2:
  node3:
