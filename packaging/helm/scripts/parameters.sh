# shellcheck shell=bash disable=SC2034  # apply.sh reads needs_restart
# Part of apply.sh: refuses the changed parameters that the agents would leave out, because PostgreSQL rejects them.

# Runs a query on the table "changed", which has a null value for a parameter that is removed.
on_changes() { # stored configuration, query, options of psql
    sql -v stored="$1" -v wanted="$PARAMETERS" "${@:3}" <<SQL
WITH changed AS (
    SELECT lower(key) AS name, new.value FROM jsonb_each_text(:'wanted') new
        FULL JOIN jsonb_each_text(:'stored'::jsonb #> '{postgresql,parameters}') old USING (key)
    WHERE new.value IS DISTINCT FROM old.value)
$2
SQL
}

# Prints why the server's program rejects a setting. It reads no data, and starts no server.
core_complaint() { # major version, NAME=VALUE
    { "/usr/lib/postgresql/$1/bin/postgres" -C port -D /tmp --config-file=/dev/null -c "$2" >/dev/null; } 2>&1 \
        | sed -n 's/.*\(FATAL\|DETAIL\|HINT\):  *//p'
}

# Only the running server knows the parameters of its extensions. It checks no value that a session cannot set.
extension_complaint() { # NAME=VALUE
    sql -v VERBOSITY=verbose -v name="${1%%=*}" -v value="${1#*=}" \
        <<<"SELECT FROM set_config(:'name', :'value', true)" 2>&1 | sed -n 's/.*ERROR:  \(22023\|42602\): //p'
}

# PostgreSQL accepts any log_directory, and fails at its next start if it cannot write there.
log_complaint() { # stored configuration
    on_changes "$1" "SELECT 'a pod cannot write to ' || directory || '. Use a relative path, such as log'
        FROM jsonb_extract_path_text(:'wanted'::jsonb, 'log_directory') directory
        WHERE directory ~ '^/(?!(tmp|run/postgresql|var/lib/(postgresql/)?matriarch)(/|\$))'
        AND EXISTS (SELECT FROM changed WHERE name IN ('log_directory', 'logging_collector'))"
}

# Ends the script if a parameter is bad, and fails if the primary does not answer.
check_parameters() { # stored configuration
    local major count setting complaint complaints=
    major=$(sql -c "SELECT current_setting('server_version_num')::int / 10000") || return
    count=$(on_changes "$1" "SELECT count(*) FROM changed JOIN pg_settings s ON lower(s.name) = changed.name
        WHERE context = 'postmaster'") || return
    if ((count > 0)); then needs_restart=true; fi
    # The agent translates wal_keep_segments.
    on_changes "$1" "SELECT name || '=' || value FROM changed WHERE value IS NOT NULL AND name <> 'wal_keep_segments'" \
        --record-separator-zero >/tmp/changed || return
    while IFS= read -r -d '' setting; do
        if [[ ${setting%%=*} == *.* ]]; then
            complaint=$(extension_complaint "$setting") || true
        else
            complaint=$(core_complaint "$major" "$setting") || true
        fi
        if [ -n "$complaint" ]; then complaints+=$'\n'"postgresql.parameters.${setting%%=*}: $complaint"; fi
    done </tmp/changed
    complaint=$(log_complaint "$1") || return
    if [ -n "$complaint" ]; then complaints+=$'\n'"postgresql.parameters.log_directory: $complaint"; fi
    [ -z "$complaints" ] || die "Nothing was applied. Correct these values, and repeat the upgrade:$complaints"
}
