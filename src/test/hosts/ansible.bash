# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317  # as in three-nodes, which reads this file
# Phases of three-nodes for the role in packaging/ansible, with its example inventory:
# three-nodes DIR WORK ansible
# Ansible runs on the machine "proxy". Root cannot log in anywhere; admin has sudo, and a login profile that prints.

ansible=(ansible_hosts ansible_create ansible_rotate ansible_repeat ansible_upgrade ansible_settings ansible_add)

ansible_hosts() {
    local machine
    power_on model
    install_on model '--no-install-recommends python3 python3-apt sudo'
    on model 'bash -e' <<'MODEL'
useradd --create-home --shell /bin/bash admin
install -D -m 644 .ssh/authorized_keys -t /home/admin/.ssh
echo 'echo "Welcome: admin"; echo "Be careful" >&2; trap "echo Goodbye" EXIT' >/home/admin/.bashrc
echo 'admin ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/admin
echo 'PermitRootLogin no' >/etc/ssh/sshd_config.d/root.conf
touch /var/lib/apt/lists # they count as fresh; the machines reach no mirror
MODEL
    if [ -n "${BUSY:-}" ]; then
        on model 'install -D -m 644 /dev/stdin /etc/matriarch/conf.d/lease.yml' <<<'raft: {leader_lease: 10}'
    fi
    power_off model
    umount "$work/model/root"
    for machine in proxy "${nodes[@]}"; do power_on "$machine"; done
    install_on proxy '--no-install-recommends ansible-core haproxy postgresql-client'
}

ansible_play() { # package file, further options
    cp -r "$repository/packaging/ansible" "$work/proxy/root/root/"
    on proxy 'cat >/tmp/matriarch.deb' <"$1"
    on proxy 'cat >secrets.yml' <<<'{matriarch_backup_passphrase: "it'\''s $v3ry secret", matriarch_s3_secret: v3ry}'
    on proxy "ansible-playbook -vvv --diff -i ansible/inventory.yml -e @secrets.yml ${2:-} ansible/cluster.yml" \
        </dev/null 2>&1 | tee -a "$work/proxy/plays" >"$work/proxy/play" && return
    grep -E -A 40 '^(fatal|ERROR)' "$work/proxy/play" | cut -c -400 | tail -n 80
    return 1
}

ansible_keeps_secrets() { # the fixed patterns are the given secrets, a key, and the start of a node's archive in base64
    on node1 'sed -n "s/^ *password: \"\?\(\w*\).*/\1/p" /etc/matriarch/matriarch.yml' >"$work/proxy/secrets" &&
        test -s "$work/proxy/secrets" && on node1 journalctl >"$work/proxy/journal" &&
        test -s "$work/proxy/plays" &&
        ! grep -lF -f "$work/proxy/secrets" -e v3ry -e 'PRIVATE KEY' -e bWF0cmlhcmNo "$work"/proxy/{plays,journal}
}

ansible_create() {
    ansible_play "$work/$package"
    check 'one run makes a cluster' all_run
    check 'with encrypted backups' on node1 'head -c 8 /mnt/backup/main/backup/*/backup.info | grep Salted__'
    check 'and the given passphrase' says '$v3ry secret' on node3 'grep passphrase: /etc/matriarch/matriarch.yml'
    check 'neither the output nor the journal has a secret' ansible_keeps_secrets
}

ansible_rotate() {
    local rotate='matriarch rotate passwords --force' node
    local send='matriarch setup --dir other --node n=10.0.0.10 --ssh-user admin --send --force'
    check 'a refused root login names the option' refuses 'add --ssh-user' on node1 "$rotate"
    on node2 'echo "Defaults requiretty" >/etc/sudoers.d/strict'
    check 'sudo that wants a terminal is explained' refuses '!requiretty' on node1 "$rotate --ssh-user admin"
    on node2 'rm /etc/sudoers.d/strict'
    check 'setup --send works through sudo' on node1 "$send"
    check 'its files arrive' on proxy 'grep -x "name: .\?n.\?" /etc/matriarch/matriarch.yml'
    on proxy 'echo "admin ALL=(root) ALL" >/etc/sudoers.d/admin'
    check 'sudo that wants a password is explained' refuses NOPASSWD on node1 "$send"
    types node1 "$rotate --ssh-user admin"
    for node in node2 node3; do
        check "the login profile has left nothing in the file of $node" \
            cmp "$work"/{"$node/root/etc/matriarch","node1/root/root/matriarch-cluster/$node"}/matriarch.yml
    done
    types node1 'matriarch edit-config --force -p work_mem=7MB'
}

ansible_state() {
    cat "$work"/node[1-3]/root/etc/matriarch/*.{yml,crt} | sha256sum
    on node1 'matriarch show-config'
    servers
}

ansible_repeat() {
    local before
    before=$(ansible_state)
    ansible_play "$work/$package"
    check 'a second run reports no change' [ "$(grep -c '^node. .* changed=0 ' "$work/proxy/play")" = 3 ]
    check 'and keeps the new passwords and settings' [ "$(ansible_state)" = "$before" ]
}

ansible_took_turns() { # no two installations overlap in dpkg's logs; dry runs before them also log "upgrade"
    local log steps
    steps=$(for log in "$work"/node[1-3]/root/var/log/dpkg.log; do
        grep -H ' upgrade matriarch:.*next' "$log" | tail -n 1
        grep -H ' status installed matriarch:.*next' "$log"
    done | sort -t : -k 2)
    echo "$steps"
    [ "$(grep -c installed <<<"$steps")" -ge 3 ] && [ "$(cut -d : -f 1 <<<"$steps" | uniq | wc -l)" = 3 ]
}

ansible_upgrade() {
    local node
    on node1 'cat matriarch-cluster/haproxy.cfg' | on proxy 'cat >/etc/haproxy/haproxy.cfg; systemctl restart haproxy'
    on node1 'sed -n "/superuser:/,/password:/s/.*password: \W\?\(\w*\).*/*:*:*:*:\1/p" /etc/matriarch/matriarch.yml' |
        on proxy 'umask 077; cat >.pgpass'
    check 'clients get TLS' soon says TLSv1 sql 'select version from pg_stat_ssl where pid = pg_backend_pid()'
    write_rows
    soon test -s "$written"
    next_version
    node=$(replica)
    on "$node" 'systemctl stop matriarch'
    check 'no agent is upgraded while a node is down' \
        refuses Unreachable: ansible_play "$work/next.deb" "--limit '!$node' -e matriarch_retries=1"
    check 'the first failure ends the run' [ "$(grep -c '^fatal' "$work/proxy/play")" = 1 ]
    on "$node" 'systemctl start matriarch'
    soon all_run
    event '0 3 0 0' 'the next version of the package, by Ansible' ansible_play "$work/next.deb"
    check 'on all nodes, one at a time' ansible_took_turns
    check 'no run has shown a secret' ansible_keeps_secrets
    on proxy 'systemctl stop write-rows'
}

ansible_settings() {
    local before own='hostssl all all 10.9.0.0/24 scram-sha-256' other='-e @other.yml'
    on node1 "matriarch show-config | sed 's|^\( *- \)local all all peer|&\n\1$own|' >own.yml"
    on node1 'matriarch edit-config --force --apply own.yml'
    on proxy 'cat >other.yml' <<'VARIABLES'
matriarch_clients: [10.0.0.10, 10.1.0.0/24]
matriarch_parameters: {log_lock_waits: on}
matriarch_synchronous_mode: quorum
matriarch_leader_lease: 10
matriarch_backup: /mnt/backup/second
VARIABLES
    before=$(ansible_state)
    ansible_play "$work/next.deb" "$other -e matriarch_manage_settings=false"
    check 'each difference is a warning' [ "$(grep -c 'WARNING.: Not applied' "$work/proxy/play")" = 7 ]
    ansible_play "$work/next.deb" "$other --check"
    check '--check --diff shows the change' grep '^+.*10\.1\.0\.0/24' "$work/proxy/play"
    check 'neither run changes anything' [ "$(ansible_state)" = "$before" ]
    ansible_play "$work/next.deb" "$other"
    check 'the mode is applied' soon says Quorum on node1 'matriarch list'
    check 'so is the lease' on node1 'matriarch show-config | grep "^leader_lease: .\?10"'
    check 'the former client is gone' on node1 'matriarch show-config >config && ! grep -F 10.0.0.0/24 config'
    check 'backups go to the new repository' soon on node1 'ls -d /mnt/backup/second/backup/main/*F'
    ansible_play "$work/next.deb" '-e matriarch_synchronous_mode=off'
    on node1 'matriarch show-config >now.yml'
    check 'the role removes what it added' on node1 '! grep -F -e log_lock_waits -e 10.1.0.0 now.yml'
    check 'and nothing else' on node1 "grep -F '$own' now.yml && grep 'work_mem: 7MB' now.yml"
    soon all_run
}

ansible_add() {
    local printed
    power_on node4
    on proxy 'cat >more.yml' <<<'{matriarch: {hosts: {node4: {ansible_host: 10.0.0.14}}}}'
    ansible_play "$work/next.deb" '-i more.yml --limit node4'
    printed=$(grep -o 'sudo --preserve-env[^"]*' "$work/proxy/play")
    check 'the printed node add works for the sudo user' on node1 "su - admin -c '$printed'"
    check 'the new node streams' soon on node1 'matriarch list | grep "node4.*streaming"'
}
