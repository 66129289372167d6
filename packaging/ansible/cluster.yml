- name: Install or upgrade a Matriarch cluster
  hosts: matriarch
  become: true
  # With another strategy, hosts would be upgraded at the same time.
  strategy: linear
  roles: [matriarch]
