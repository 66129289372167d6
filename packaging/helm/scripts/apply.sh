# shellcheck shell=bash
# After an installation or upgrade: applies what is not in the pods' files. It can run any number of times.

# A new setting may need the new pods' image, memory or passphrase.
for ((member = 0; member < MEMBERS; member++)); do
    echo "Waiting until $NAME-$member is up to date"
    until is_current "$member"; do sleep 2; done
done

# Before the members are ready, because a new parameter may be what a failed server needs.
until [[ $(ctl show-config 2>/dev/null) == *synchronous_mode* ]]; do sleep 2; done
caution=()
if [ "$ALLOW_OUTAGE" = false ]; then caution=(--refuse-hazards); fi
retry 60 ctl edit-config --force "${caution[@]}" -s "synchronous_mode=$MODE" -s "synchronous_mode_strict=$STRICT" \
    -s "leader_lease=$LEASE" -s "max_leader_lease=$MAX_LEASE" \
    -s "postgresql.parameters=$PARAMETERS" -s "postgresql.pg_hba=$HBA" -s "backup=$BACKUP" \
    || die "edit-config failed; see above. Only a predicted failure can be overruled, with allowOutage=true."

for ((member = 0; member < MEMBERS; member++)); do
    echo "Waiting until $NAME-$member is ready"
    until passes "$member" member-readiness; do sleep 2; done
done

export PGHOST=$NAME-primary PGUSER=postgres PGDATABASE=postgres PGPASSWORD
export PGOPTIONS='-c default_transaction_read_only=off'

log_in() {
    local file
    for file in /etc/matriarch/*passwords/superuser; do
        PGPASSWORD=$(<"$file")
        if sql -c '' 2>/tmp/error; then return; fi
    done
    return 1
}

# psql sends only the hash.
set_password() { # role, file
    local password
    password=$(<"$2")
    [ -n "$password" ] || die "The password of $1 is empty. Correct the key ${2##*/} of its Secret."
    printf '%s\n' "$password" "$password" | sql -c "\\password \"$1\"" 2>/tmp/error || die "$(</tmp/error)"
}

retry 120 log_in || die "$(</tmp/error)"
sql -v user="$APP_USER" -v database="$APP_DATABASE" <<'SQL'
SELECT format('CREATE ROLE %I LOGIN', :'user') WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = :'user') \gexec
SELECT format('CREATE DATABASE %I OWNER %I', :'database', :'user')
    WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'database') \gexec
SQL
set_password "$APP_USER" /etc/matriarch/app/password
if [ -d /etc/matriarch/next-passwords ]; then
    set_password replicator /etc/matriarch/next-passwords/replication
    set_password rewinder /etc/matriarch/next-passwords/rewind
    set_password postgres /etc/matriarch/next-passwords/superuser
fi

retry 60 ctl roll restart --force
