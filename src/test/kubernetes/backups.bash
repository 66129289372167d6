# shellcheck shell=bash disable=SC2154  # "scenario" sets the variables
# The phases that use the bed's S3 server. Each bucket is a directory.

bucket() { echo "$work/bed/shared/buckets/$1"; }

# The access key and the server's CA.
create_s3_secret() {
    kubectl create secret generic s3 --from-literal key=bed-key --from-literal secret=bed-secret \
        --from-file "ca.crt=$work/bed/shared/s3.crt" >/dev/null
}

s3_values() { # section of the values, bucket
    local value
    for value in "endpoint=$s3_host" region=us-east-1 "bucket=$2" existingSecret=s3 caSecret=s3; do
        printf '%s.s3.%s,' "$1" "$value"
    done
    echo "$1.options.repo1-s3-uri-style=path"
}

take_backup() {
    if ! kubectl get secret s3 >/dev/null 2>&1; then
        rm -rf "$(bucket backups)" # of an earlier "install"
        mkdir "$(bucket backups)"
        create_s3_secret
    fi
    if [ "$(sql 'show archive_mode')" != on ]; then
        must 'helm upgrade turns backups on' upgrade_release --set "$(s3_values backup backups)"
    fi
    must 'a backup is taken' soon matriarch backup now
}

archived() { sql "select last_archived_wal >= '$1' from pg_stat_archiver"; }

restore() {
    local point target started
    take_backup
    begin_event
    point=before_$began
    sql "create table $point as select 'precious' as word"
    target=$(now)
    sql "select pg_create_restore_point('$point')" >/dev/null
    sql "drop table $point"
    must 'the cluster is restored in a pod' matriarch restore --to "$point" --force
    check 'the dropped table is back' soon prints precious sql "table $point"
    # Only what was acknowledged between the target and the start of the restored primary may be missing.
    started=$(sql 'select round(1e6 * extract(epoch from pg_postmaster_start_time()))')
    attempts | awk -v target="$target" -v started="$started" '$1 >= target && $2 < started { print $2 }' \
        >>"$work/given-up"
    end_event 'a restore' works
    check 'the previous data is removed' soon matriarch restore finish --force
}

checksums() { (cd "$1" && find . -type f -exec sha256sum {} + | sort); }

# The clone gets a copy of the repository, to which the source does not write, and a key with which it could write.
clone() {
    local last rows passphrase before password
    take_backup
    last=$(acknowledged | tail -n 1)
    rows=$(sql "select count(*) from written where number <= $last")
    must 'the WAL is archived' soon prints t archived "$(sql 'select pg_walfile_name(pg_switch_wal())')"
    rm -rf "$(bucket copy)"
    cp -a "$(bucket backups)" "$(bucket copy)"
    before=$(checksums "$(bucket copy)")
    passphrase=$(secret "$name-backup" passphrase) password=$(secret "$name-passwords" superuser)

    # shellcheck disable=SC2034  # the functions of release.bash read it
    local namespace=staging
    delete_namespace
    create_namespace
    create_s3_secret
    printf %s "$passphrase" | kubectl create secret generic source --from-file passphrase=/dev/stdin >/dev/null
    must 'a clone is installed from the backups' install_release --set "$(s3_values cloneFrom copy)" \
        --set cloneFrom.scope=db,cloneFrom.s3.path=/main/db,cloneFrom.passphraseSecret=source
    must 'its three members run' soon whole
    check "it has the $rows archived rows" prints "$rows" sql "select count(*) from written where number <= $last"
    check "helm test passes, with the clone's own password" helm test db
    check "the source's password does not open it" refuses 'password authentication failed' \
        in_pod "$(primary)" env "PGPASSWORD=$password" psql --host localhost --command ''
    sql 'select pg_switch_wal()' >/dev/null
    must "its primary's pod is deleted" kubectl delete pod "$(primary)"
    check 'it is whole again' soon whole
    delete_namespace
    check 'the repository is unchanged' diff <(echo "$before") <(checksums "$(bucket copy)")
}
