- name: Refresh apt's lists on a new host
  ansible.builtin.apt:
    cache_valid_time: 3600
  changed_when: false
  when: matriarch_uses_apt and not matriarch_node.configured

- name: Install Matriarch with apt{{ matriarch_remark | default('') }}
  ansible.builtin.apt:
    deb: "{{ matriarch_package_copy }}"
    install_recommends: false
  register: matriarch_apt
  when: matriarch_uses_apt

- name: Install Matriarch with dnf{{ matriarch_remark | default('') }}
  ansible.builtin.dnf:
    name: "{{ matriarch_package_copy }}"
    disable_gpg_check: "{{ not matriarch_package_is_signed | bool }}"
  register: matriarch_dnf
  when: not matriarch_uses_apt
