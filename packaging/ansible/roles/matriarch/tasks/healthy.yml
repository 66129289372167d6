- name: Wait until all Raft peers answer, and the group can spare a voter
  ansible.builtin.command: matriarch -c {{ matriarch_file }} raft status
  register: matriarch_raft
  changed_when: false
  until: "'more may fail' in matriarch_raft.stdout and 'Unreachable:' not in matriarch_raft.stdout"
  retries: "{{ matriarch_retries }}"
  delay: 3

- name: Wait for the members
  ansible.builtin.import_tasks: members.yml
  vars:
    matriarch_expected: "{{ matriarch_databases | selectattr('running') | list | length }}"
  when: not matriarch_node.witness
