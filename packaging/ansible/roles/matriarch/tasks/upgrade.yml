- name: Find out whether the package is newer
  ansible.builtin.import_tasks: package.yml
  check_mode: true
  vars:
    matriarch_remark: " (dry run)"

- name: Remember the answer
  ansible.builtin.set_fact:
    matriarch_is_newer: "{{ matriarch_apt is changed or matriarch_dnf is changed }}"

- name: Upgrade the host
  when: matriarch_is_newer
  block:
    - name: Require a healthy cluster
      ansible.builtin.import_tasks: healthy.yml

    - name: Install the package, which restarts the agent and leaves PostgreSQL running
      ansible.builtin.import_tasks: package.yml

    - name: Wait until the agent is back
      ansible.builtin.import_tasks: healthy.yml

# The package restarts no agent on a node that is too busy to keep the leader lock meanwhile.
- name: Check that the agent runs the installed version
  ansible.builtin.shell: |
    agent=$(readlink "/proc/$(systemctl show --property MainPID --value {{ matriarch_unit }})/exe")
    case $agent in "$(readlink -f /usr/lib/matriarch/current)"/*) exit 0 ;; esac
    echo 'The agent does not run the installed version. When this node is idle or a replica, run:' \
      '/usr/lib/matriarch/current/bin/record-classes && systemctl restart {{ matriarch_unit }}' >&2
    exit 1
  changed_when: false
