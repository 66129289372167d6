package io.matriarch.adoption;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;

/**
 * A server as years of use leave it, and the script that creates it.
 *
 * @param debian whether it is a cluster of postgresql-common; otherwise pg_ctl starts it
 */
record GeneratedServer(boolean debian, Set<Trait> traits) {

    static final String SECRET = "s3cr3t";
    /** Defines what the scripts use, on any machine. */
    private static final String SHELL = """
            version=$(ls /usr/lib/postgresql | sort -n | tail -n 1)
            bin=/usr/lib/postgresql/$version/bin
            data=/var/lib/postgresql/$version/main
            as() { runuser -u postgres -- "$@"; }
            sql() { as env PGCLIENTENCODING=SQL_ASCII $bin/psql -XqAt -v ON_ERROR_STOP=1 -p 5433 "$@"; }
            add() { printf '%b\\n' "${@:2}" | as tee -a "$conf/$1" >/dev/null; }
            conf() { add postgresql.conf "$@"; }
            """;

    /** Each has a script for the stopped server, and one for the running server. */
    enum Trait {
        INCLUDES("""
                as mkdir $conf/more; add more/1.conf 'work_mem = 7MB' "shop.motto = 'it''s ours'"
                conf 'work_mem = 5MB' "include_dir 'more'" 'Shared_Buffers = 20MB' 'shared_buffers = 24MB'""", ""),
        ALTER_SYSTEM("", """
                sql -c "ALTER SYSTEM SET work_mem = '9MB'" -c 'ALTER SYSTEM SET max_connections = 40'"""),
        PRELOAD("conf 'shared_preload_libraries = pg_stat_statements' 'pg_stat_statements.max = 123'", ""),
        UNLOGGED("", "sql shop -c 'ALTER TABLE carts SET UNLOGGED'"),
        SLOTS("conf 'wal_level = logical'", """
                sql -c "SELECT pg_create_logical_replication_slot('changes', 'pgoutput')" \\
                    -c "SELECT pg_create_physical_replication_slot('barman', true)"
                """),
        ARCHIVING("""
                add environment "VAULT='/mnt/archive'" "VAULT_KEY='s3cr3t'" "PGPASSWORD='s3cr3t'"
                conf 'archive_mode = always' "archive_command = 'cp \\${PGDATA:?}/%p \\${VAULT:?}/%f'"
                """, ""),
        LATER_TIMELINE("""
                printf '1\\t0/1000000\\tanother restore\\n' | as tee $data/pg_wal/00000002.history
                conf 'recovery_target_timeline = current'; as touch $data/standby.signal""", ""),
        FORMER_STANDBY("""
                conf "archive_cleanup_command = '$bin/pg_archivecleanup /mnt/archive %r'" \\
                    "recovery_end_command = 'rm -f /mnt/archive/0*'" "restore_command = 'false s3cr3t'" \\
                    'recovery_min_apply_delay = 1h'""", ""),
        LINKS("""
                install -d -o postgres /srv/disk /srv/disk/{log,space} /run/shop
                mv $data/pg_wal /srv/disk/wal; as ln -s /srv/disk/wal $data/pg_wal; as ln -s /srv/disk/log $data/log
                conf 'logging_collector = on' "unix_socket_directories = '/run/postgresql, /run/shop'"
                """, """
                sql shop -c "CREATE TABLESPACE far LOCATION '/srv/disk/space'" \\
                    -c 'ALTER TABLE orders SET TABLESPACE far'"""),
        LDAP("""
                add pg_hba.conf 'host all staff 198.51.100.0/24 ldap ldapserver=127.0.0.1 ldapbasedn="dc=a, dc=b" \\\\'
                add pg_hba.conf '  ldapbinddn=pg ldapbindpasswd="s3cr3t #""1$" # was s3cr3t'
                add pg_hba.conf 'host all guest 198.51.100.7/32 radius radiusservers=127.0.0.1 radiussecrets=s3cr3t'
                """, ""),
        COMMAND_LINE("conf 'max_files_per_process = 500'; options='-c max_files_per_process=600 -c shop.region=north'",
                ""),
        TRAILING_SLASH("conf \"data_directory = '$data/'\"", ""),
        WITHOUT_TLS("""
                conf 'ssl = off' "ssl_ca_file = '/etc/gone.crt'"
                add pg_hba.conf 'hostssl all other 192.0.2.0/24 trust' 'hostnossl shop banned all reject'""", ""),
        LATIN_1("""
                for file in pg_hba.conf pg_ident.conf postgresql.conf; do add $file '# M\\0344rz'; done
                conf "shop.month = 'M\\0344rz'"
                """, ""),
        ROUTERS("", "");

        private final String stopped;
        private final String running;

        Trait(String stopped, String running) {
            this.stopped = stopped;
            this.running = running;
        }
    }

    /** The seeds 0 and 1 give every trait, and the others about half of them. */
    static GeneratedServer of(int seed) {
        Random random = new Random(seed);
        Set<Trait> traits = EnumSet.allOf(Trait.class);
        traits.removeIf(trait -> seed > 1 && random.nextBoolean());
        return new GeneratedServer(seed % 2 == 0, traits);
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns a script with the definitions that it may use. */
    static String shell(String script) {
        return SHELL + script;
    }

    String creation() {
        StringBuilder script = new StringBuilder(debian ? """
                pg_createcluster --locale C.UTF-8 $version main -- --no-sync; conf=/etc/postgresql/$version/main
                restart() {
                    add pg_ctl.conf "pg_ctl_options = '-o ${options// / -o }'"; pg_ctlcluster $version main restart
                }
                """ : """
                as $bin/initdb --no-sync --locale C.UTF-8 --auth-local peer --auth-host md5 $data; conf=$data
                restart() { (set -a; . $conf/environment; as $bin/pg_ctl -D $data -o "$options" -l $data.log restart); }
                """);
        script.append("options='-c jit=off'; add environment; conf 'port = 5433' \"listen_addresses = '*'\"\n");
        traits.forEach(trait -> script.append(trait.stopped).append('\n'));
        script.append("""
                add pg_hba.conf 'host shop app,banned 192.0.2.4/32 scram-sha-256' 'host all all all reject'
                restart; sql -c 'SELECT pg_promote() WHERE pg_is_in_recovery()' -c 'CREATE DATABASE shop'
                for role in app other banned; do
                    sql -c "SET password_encryption = 'scram-sha-256'; CREATE USER $role PASSWORD 'open'"
                done
                sql shop -c 'CREATE TABLE orders AS SELECT generate_series(1, 1000); CREATE TABLE carts AS TABLE orders'
                """);
        traits.forEach(trait -> script.append(trait.running).append('\n'));
        return script + "restart\n";
    }

    /** Returns the arguments of {@code matriarch setup}. */
    String adoption() {
        return "--adopt " + (debian ? "$version/main" : "$data") + (has(Trait.ROUTERS) ? " --pgbouncer" : "")
                + " --node n1=192.0.2.1 --node n2=192.0.2.2 --witness w=192.0.2.3 --client 192.0.2.4 --send --force";
    }
}
