# Matriarch's package is installed first, because it keeps Debian's from creating a server on port 5432.
- name: Install PostgreSQL and pgBackRest
  ansible.builtin.package:
    name: "{{ matriarch_postgres_packages + (['pgbackrest'] if matriarch_backup else []) }}"
  when: not matriarch_node.witness

# A reload would discard the rules that are not permanent.
- name: Open the ports in firewalld
  ansible.builtin.command: >-
    firewall-cmd {{ item.1 }} --zone={{ matriarch_firewalld_zone | quote }} --add-port={{ item.0 | int }}/tcp
  loop: "{{ matriarch_firewalld_ports | product(['', '--permanent']) | list }}"
  register: matriarch_port
  changed_when: "'ALREADY_ENABLED' not in matriarch_port.stderr"
  when: matriarch_firewalld_zone | length > 0
