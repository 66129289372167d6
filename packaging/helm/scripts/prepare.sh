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

is_voter() { [[ $group == *"$NAME-$1.$DOMAIN:2380"* ]]; }

# Kubernetes replaces the outdated pod with the highest number even while others are down.
voters=0 live=0 next=
for ((member = 0; member < MOST_MEMBERS; member++)); do
    is_voter "$member" || continue
    voters=$((voters + 1))
    if passes "$member" liveness; then live=$((live + 1)); fi
    is_current "$member" || next=$member
done
if [ "$ALLOW_OUTAGE" = false ] && ((voters >= 3 && live - 1 <= voters / 2)) && [ -n "$next" ] \
    && passes "$next" liveness; then
    die "Only $live of $voters members run, so replacing the pod $NAME-$next would stop all writes." \
        "Repair the others first, or upgrade with allowOutage=true, and set it to false in the next upgrade."
fi

leaving=()
for ((member = MOST_MEMBERS - 1; member >= MEMBERS; member--)); do
    if is_voter "$member"; then leaving+=("$member"); fi
done
((${#leaving[@]} > 0)) || exit 0

for ((member = 0; member < MEMBERS; member++)); do
    passes "$member" readiness || die "members: none can leave while $NAME-$member is not ready. Repair it first."
done
candidate=0
for ((member = 0; member < MEMBERS; member++)); do
    if passes "$member" sync; then candidate=$member; fi
done
for member in "${leaving[@]}"; do
    passes "$member" leader || continue
    ctl switchover --force --candidate "$NAME-$candidate" || die "members: the primary $NAME-$member cannot hand" \
        "over to a member that stays. If none is a synchronous standby, first upgrade with synchronousMode=quorum."
done
for member in "${leaving[@]}"; do
    ctl raft remove --force "$NAME-$member.$DOMAIN:2380"
done
