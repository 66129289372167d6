# Required: the .deb or .rpm file on the control machine. A newer one upgrades the cluster.
matriarch_package: ""
# Whether dnf requires a signature of that file. The build does not sign it.
matriarch_package_is_signed: false
# The inventory group with all hosts of this cluster.
matriarch_group: matriarch
# How often to ask again, 3 seconds apart, whether the cluster is complete.
matriarch_retries: 60

# ---- For hosts that are not configured yet ----

# Required: the major version. The hosts' repositories must have it.
matriarch_postgres_version: ""
# With dnf, these are PGDG's names. For Red Hat's own package, set [postgresql-server] and /usr/bin.
matriarch_postgres_packages:
  - "{{ ('postgresql-%s' if matriarch_uses_apt else 'postgresql%s-server') % matriarch_postgres_version }}"
matriarch_bin_dir: >-
  {{ '/usr/lib/postgresql/' if matriarch_uses_apt else '/usr/pgsql-' }}{{ matriarch_postgres_version }}/bin
# The zone of firewalld in which to open the ports. If it is empty, the firewall is not changed.
matriarch_firewalld_zone: ""
matriarch_firewalld_ports: "{{ [2380] if matriarch_witness | bool else [2380, 5432, 8008] }}"

# ---- For the creation of the cluster ----

# For each host: the address at which the other nodes reach it, and whether it votes without running PostgreSQL.
matriarch_address: "{{ ansible_host | default(inventory_hostname) }}"
matriarch_witness: false

matriarch_scope: main
# Further arguments of matriarch setup, such as [--proxy, db.example.org, --data-dir, /srv/postgres/main].
# --instance is not supported. With other ports, also set matriarch_firewalld_ports.
matriarch_setup_options: []
# Where the first database node keeps the CA keys and passwords, for matriarch node and matriarch rotate.
matriarch_cluster_dir: /root/matriarch-cluster

# ---- The dynamic configuration ----

# Whether later changes of these variables are applied. Otherwise each difference is a warning.
matriarch_manage_settings: false
# off, on or quorum. If it is empty, the mode is left as it is: off in a new cluster.
matriarch_synchronous_mode: ""
# How long a primary may be silent before a failover, such as 10 or 1500ms, and the limit to which that grows.
# If one is empty, its key is left as it is: 2.5 seconds and ttl in a new cluster.
matriarch_leader_lease: ""
matriarch_max_leader_lease: ""
# PostgreSQL's parameters for all members, such as {work_mem: 8MB}. The role restarts no server.
matriarch_parameters: {}
# Networks and hosts that may connect to PostgreSQL, including HAProxy's.
matriarch_clients: []
# The most WAL that replication slots may retain, such as 50GB; -1 for no limit.
# If it is empty, a quarter of the data volume of the first database node.
matriarch_max_slot_wal_keep_size: ""
# A directory on a mount that all nodes share, or s3://ENDPOINT/BUCKET/PATH. If it is empty, none is set up.
matriarch_backup: ""
matriarch_s3_region: ""
# Keep these three in Ansible Vault. An empty passphrase is generated. Only a new cluster gets them.
matriarch_backup_passphrase: ""
matriarch_s3_key: ""
matriarch_s3_secret: ""
