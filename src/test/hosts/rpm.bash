# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317  # as in three-nodes, which reads this file
# Phases of three-nodes for the RPM: three-nodes DIR WORK rpm
# DIR must have the RPM in two versions. The machines run Debian with dnf, and with the paths of PGDG's RHEL packages.

rpm=(rpm_install rpm_upgrade rpm_remove)

rpm_imitate_rhel() {
    install_on model '--no-install-recommends postgresql dnf rpm firewalld'
    on model 'bash -e' >"$work/said" 2>&1 <<'SCRIPT' || die "cannot imitate RHEL: $(tail "$work/said")"
major=$(ls /usr/lib/postgresql)
pg_dropcluster --stop $major main
systemctl disable --now postgresql firewalld
userdel postgres
mv /usr/lib/postgresql/$major /usr/pgsql-$major
find /usr/bin -lname '*pg_wrapper' -delete
rm -r /usr/lib/postgresql /var/lib/postgresql /etc/postgresql* /usr/bin/{deb-systemd-invoke,pg_lsclusters,dpkg*}
install -d -o 26 -m 700 /var/lib/pgsql
printf '%s\n' ID=rocky 'ID_LIKE="rhel centos fedora"' VERSION_ID=9.4 >/etc/os-release

# rpm does not know what Debian's packages have installed.
cat >system.spec <<SPEC
Name: system
Version: 9
Release: 1
Summary: The base system
License: none
Provides: system-release, $(getconf GNU_LIBC_VERSION | sed 's/ / = /')
Provides: libgcc_s.so.1()(64bit) libstdc++.so.6()(64bit) libz.so.1()(64bit)
Provides: /bin/bash /usr/sbin/useradd coreutils findutils gawk grep sed tar util-linux
%description
%files
SPEC
rpmbuild -bb system.spec
rpm --install rpmbuild/RPMS/*/system-*.rpm
SCRIPT
}

rpm_install() {
    local files node
    mapfile -t files < <(find "$work" -maxdepth 1 -name 'matriarch-*.rpm' | sort -V)
    [ ${#files[@]} = 2 ] || die "the phases rpm need the RPM in two versions, as PlatformsIT builds them"
    power_on proxy
    install_on proxy '--no-install-recommends haproxy postgresql-client'
    power_on model
    rpm_imitate_rhel
    cp "${files[0]}" "$work/model/root/root/first.rpm"
    cp "${files[1]}" "$work/model/root/root/next.rpm"
    types model 'dnf install ./first.rpm'
    check 'the installation says what to run next' says 'systemctl enable --now matriarch' cat "$work/model/said"
    check 'it creates the account as PGDG does' on model 'getent passwd 26 | grep "^postgres:.*:/var/lib/pgsql:"'
    check 'it records the classes, and leaves its files intact' on model \
        'test -s /usr/lib/matriarch/current/cds/agent.jsa && rpm --verify matriarch'
    check 'it declares its C library' says 'glibc >= 2.' on model 'rpm -q --requires matriarch'
    check 'it asks for no PostgreSQL' on model \
        'rpm -q --requires --recommends matriarch >needs && ! grep postgres needs'
    types model 'firewall-offline-cmd --add-service=matriarch && firewall-offline-cmd --check-config'
    if [ -n "${BUSY:-}" ]; then
        on model 'install -D -m 644 /dev/stdin /etc/matriarch/conf.d/lease.yml' <<<'raft: {leader_lease: 10}'
    fi
    power_off model
    umount "$work/model/root"
    for node in "${nodes[@]}"; do power_on "$node"; done
    start_cluster
    check 'three agents make a cluster' soon all_run
    check "PostgreSQL runs with RHEL's paths" says /usr/pgsql- on node1 \
        'readlink /proc/$(head -n 1 /var/lib/pgsql/matriarch/main/postmaster.pid)/exe'
    write_rows
    await_writes
}

rpm_upgrade() {
    rpm_install_next() {
        local node version
        version=$(on node1 'rpm -qp --queryformat %{VERSION} next.rpm')
        for node in "${nodes[@]}"; do
            check "$node: an upgrade restarts the agent" says "the agent runs $version; PostgreSQL kept running" \
                on "$node" 'dnf -y install ./next.rpm'
            soon all_run >/dev/null
        done
    }
    event '0 3 0 0' 'the next version of the RPM, node by node' rpm_install_next
}

rpm_remove() {
    local node before
    node=$(primary) before=$(servers)
    rpm_set_priority() { # the failover priority of the replicas
        local other
        for other in "${nodes[@]}"; do
            if [ "$other" = "$node" ]; then continue; fi
            on "$other" 'install -D -m 644 /dev/stdin /etc/matriarch/conf.d/tags.yml && systemctl reload matriarch' \
                <<<"tags: {failover_priority: $1}"
        done
        soon on "$node" "[ \$(matriarch list | grep -c 'failover_priority: $1') = 2 ]"
    }
    rpm_set_priority 0
    check 'the removal is refused on a primary without a successor' refuses 'not removed: no other member' \
        on "$node" 'dnf -y remove matriarch'
    check 'the package and its agent stay' on "$node" 'rpm --verify matriarch && systemctl is-active matriarch'
    check 'so do the servers' [ "$node $before" = "$(primary) $(servers)" ]

    rpm_set_priority 2
    check 'with a successor, the removal hands over' says 'handing over' on "$node" 'dnf -y remove matriarch'
    check 'another member is the primary' soon another_leads "$node"
    check 'the package, its directories, units and processes are gone' on "$node" \
        '! rpm -q matriarch && ! pgrep -u postgres && ! find /usr /etc/systemd -name "matriarch*" | grep .'
    check 'the configuration and the data stay' on "$node" \
        'ls /etc/matriarch/matriarch.yml /var/lib/matriarch/raft /var/lib/pgsql/matriarch/main/PG_VERSION'
    check "firewalld's configuration is still valid" on "$node" 'firewall-offline-cmd --check-config'
    soon sql 'select 1'
    check 'no acknowledged row is lost' [ "$(lost)" = 0 ]
}
