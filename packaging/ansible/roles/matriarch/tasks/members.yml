- name: Wait until there is a leader and all replicas stream (if this fails, see matriarch explain)
  ansible.builtin.command: matriarch list --format json
  register: matriarch_list
  changed_when: false
  until:
    - matriarch_list.rc == 0
    - matriarch_list.stdout | from_json | length >= matriarch_expected | int
    - matriarch_list.stdout | from_json | selectattr('Role', 'search', 'Leader')
      | selectattr('State', 'in', ['running', 'streaming', 'in archive recovery']) | list | length == 1
    - matriarch_list.stdout | from_json | rejectattr('Role', 'search', 'Leader')
      | rejectattr('State', 'eq', 'streaming') | list | length == 0
  retries: "{{ matriarch_retries }}"
  delay: 3
