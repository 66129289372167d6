- name: Check the variables
  ansible.builtin.assert:
    quiet: true
    that:
      - ansible_facts.pkg_mgr in ['apt', 'dnf', 'dnf5']
      - matriarch_package.endswith('.deb' if matriarch_uses_apt else '.rpm')
      - matriarch_postgres_version | string is match('[0-9]{2}$')
      - matriarch_group in group_names
      - matriarch_clients is not string and matriarch_setup_options is not string
      - matriarch_setup_options | map('string') | select('match', '--instance') | list | length == 0
      - matriarch_mode in ['', 'off', 'on', 'quorum']
      - matriarch_parameters is mapping
    fail_msg: The assertion shown does not hold. Set its variable as the role's defaults/main.yml describes.

- name: Read the state of the host
  ansible.builtin.shell: |
    for unit in matriarch matriarch-witness; do
      case $(systemctl is-active $unit) in active | *activating | reloading) echo running configured ;; esac
      if systemctl --quiet is-enabled $unit 2>/dev/null; then echo configured; fi
    done
    if [ -n "$(ls -A /var/lib/matriarch/raft 2>/dev/null)" ]; then echo configured; fi
    if [ -e {{ matriarch_pending_file }} ]; then echo pending
    elif [ -e /etc/matriarch/raft.crt ]; then echo configured; fi
  register: matriarch_state
  changed_when: false
  check_mode: false

- name: Share the state with the other hosts
  ansible.builtin.set_fact:
    matriarch_node:
      name: "{{ inventory_hostname }}"
      argument: "{{ inventory_hostname }}={{ matriarch_address }}"
      witness: "{{ matriarch_witness | bool }}"
      running: "{{ 'running' in matriarch_state.stdout }}"
      configured: "{{ 'configured' in matriarch_state.stdout }}"
      pending: "{{ 'pending' in matriarch_state.stdout }}"

- name: Create the role's directory
  ansible.builtin.file:
    path: "{{ matriarch_work_dir }}"
    state: directory
    mode: "0755"
