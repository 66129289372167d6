- name: Compare the dynamic configuration with the variables
  matriarch_settings: &settings
    manage: "{{ matriarch_manage_settings }}"
    created: "{{ matriarch_is_new or matriarch_node.pending }}"
    clients: "{{ matriarch_clients }}"
    parameters: "{{ matriarch_slot_limit | combine(matriarch_parameters) }}"
    synchronous_mode: "{{ matriarch_mode }}"
    leader_lease: "{{ matriarch_leader_lease | string }}"
    max_leader_lease: "{{ matriarch_max_leader_lease | string }}"
    backup: "{{ matriarch_backup }}"
    s3_region: "{{ matriarch_s3_region }}"
    setup_options: "{{ matriarch_setup_options }}"
  check_mode: true
  register: matriarch_plan
  when: inventory_hostname == matriarch_editor

- name: Show what the change does
  ansible.builtin.debug:
    msg: "{{ matriarch_plan.stdout_lines[:-1] }}"
  when: matriarch_plan is changed

- name: Prepare the hosts for another backup repository
  when: not matriarch_node.witness and hostvars[matriarch_editor].matriarch_plan.moves_backups | default(false)
  block:
    - name: Require all hosts
      ansible.builtin.assert:
        quiet: true
        that: groups[matriarch_group] | difference(ansible_play_batch) | length == 0
        fail_msg: Every host must reach the new matriarch_backup. Run the role without --limit or serial.

    # A repository that is created without a passphrase stays unencrypted.
    - name: Require the secrets in the node's file
      ansible.builtin.shell: |
        grep -Eqs '^[^#]*\b{{ item.split('.') | last }}:\s+[^ #,}]' \
          {{ matriarch_file }} {{ matriarch_file | dirname }}/conf.d/* \
          || { echo 'Set {{ item }} in {{ matriarch_file }}. See backup.md' >&2; exit 1; }
      loop: "{{ hostvars[matriarch_editor].matriarch_plan.secrets_needed | default([]) }}"
      changed_when: false
      check_mode: false
      when: matriarch_node.configured

    - name: Make the agents read the secrets
      ansible.builtin.shell: | # a unit cannot be reloaded while its restart is postponed
        case $(systemctl is-active matriarch) in
          deactivating) systemctl kill --kill-who=main --signal=HUP matriarch ;;
          *) systemctl reload matriarch ;;
        esac
      changed_when: true
      when: matriarch_node.running and hostvars[matriarch_editor].matriarch_plan.secrets_needed | length > 0

    - name: Install pgBackRest
      ansible.builtin.package:
        name: pgbackrest

    # Only on one host, so that the next task fails on a host that lacks the mount.
    - name: Create the directory for backups
      ansible.builtin.command:
        argv: [install, -d, -o, postgres, -g, postgres, -m, "0750", "{{ matriarch_backup }}"]
        creates: "{{ matriarch_backup }}"
      when: matriarch_backup.startswith('/') and inventory_hostname == matriarch_editor

    - name: Require that the directory is mounted, and that postgres can write there
      ansible.builtin.command:
        argv: [runuser, -u, postgres, --, test, -w, "{{ matriarch_backup }}"]
      changed_when: false
      when: matriarch_backup.startswith('/')

- name: Change the dynamic configuration
  matriarch_settings: *settings
  diff: false
  when: matriarch_plan is changed and not ansible_check_mode
