# shellcheck shell=bash
# Before an upgrade: checks the new image, and takes the members that leave out of the Raft group.
# A cluster that is down passes unless members leave, since the upgrade may be its repair.

for ((member = 0; member < MOST_MEMBERS; member++)); do
    if [[ $(get "$member" patroni) =~ \"server_version\":\ *([0-9]+)[0-9]{4} ]]; then
        major=${BASH_REMATCH[1]}
        [ -x "/usr/lib/postgresql/$major/bin/postgres" ] || die "image: $NAME-$member runs PostgreSQL $major," \
            "which this image lacks. Use an image with both versions, and run 'matriarch upgrade'."
    fi
done

if ! group=$(ctl raft members); then
    for ((member = MEMBERS; member < MOST_MEMBERS; member++)); do
        if getent hosts "$NAME-$member.$DOMAIN" >/dev/null; then
            die "members: $NAME-$member cannot leave while the Raft group is down. Repair the cluster first."
        fi
    done
    exit 0
fi

leaving=()
for ((member = MOST_MEMBERS - 1; member >= MEMBERS; member--)); do
    if [[ $group == *"$NAME-$member.$DOMAIN:2380"* ]]; then leaving+=("$member"); fi
done
((${#leaving[@]} > 0)) || exit 0

for ((member = 0; member < MEMBERS; member++)); do
    passes "$member" readiness || die "members: none can leave while $NAME-$member is not ready. Repair it first."
done
for member in "${leaving[@]}"; do
    if passes "$member" leader; then ctl switchover --force --candidate "$NAME-0"; fi
done
for member in "${leaving[@]}"; do
    ctl raft remove --force "$NAME-$member.$DOMAIN:2380"
done
