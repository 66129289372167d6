package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.PostgresState;
import io.matriarch.cluster.Sites;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.Tags;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.UpgradeOperation;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where a replica streams from. */
final class Upstreams {

    private static final Pattern CONN_URL =
            Pattern.compile("postgres(?:ql)?://(?:[^/@]*@)?(\\[[^]]+]|[^:/\\[\\]?]+)(?::(\\d{1,5}))?(?:/([^?]*))?(?:\\?.*)?");
    private static final int USUAL_PORT = 5432;
    private static final int TRIES_AT_OWN_SITE = 2;

    private Upstreams() {
    }

    /** The address a member published; empty when it published none that can be read. */
    static Optional<Upstream> of(Member member) {
        return member.record().connUrl().flatMap(url -> {
            Matcher m = CONN_URL.matcher(url);
            if (!m.matches()) {
                return Optional.empty();
            }
            String host = m.group(1).startsWith("[") ? m.group(1).substring(1, m.group(1).length() - 1) : m.group(1);
            int port = m.group(2) == null ? USUAL_PORT : Integer.parseInt(m.group(2));
            Optional<String> database = Optional.ofNullable(m.group(3)).filter(name -> !name.isEmpty());
            int timeline = member.record().timeline().map(Timeline::value).orElse(0);
            return Optional.of(new Upstream(member.name(), host, port, database, timeline, false, Optional.empty(), Optional.empty(),
                    ApplicationNames.published(member)));
        });
    }

    static Optional<Upstream> of(Facts facts, MemberName name) {
        return name.equals(facts.me()) ? Optional.empty() : facts.member(name).flatMap(Upstreams::of);
    }

    /** Returns the member that this one's tag {@code replicatefrom} names, unless that has no WAL to send. */
    static Optional<MemberName> wished(Facts facts) {
        return facts.settings().replicatefrom().filter(name -> !name.equals(facts.me()))
                .filter(name -> facts.view().filter(view -> lacksData(view, name)).isEmpty());
    }

    /** Checks whether a member is without the cluster's data: it is being cloned, or keeps the old version. */
    static boolean lacksData(ClusterView view, MemberName name) {
        boolean isHeld = UpgradeOperation.in(view).filter(upgrade -> upgrade.holdsBack(name)).isPresent();
        return isHeld || view.member(name).filter(one -> one.record().role() == PostgresRole.UNINITIALIZED).isPresent();
    }

    /** The member this one is to stream from while {@code leader} holds the lock. */
    static Optional<Member> source(Facts facts, MemberName leader) {
        // one that led before and has not noticed may go on to acknowledge commits, which nobody must confirm any more
        Optional<Member> wished = wished(facts).flatMap(facts::member).filter(member -> of(member).isPresent())
                .filter(member -> member.name().equals(leader) || !mayRunAsPrimary(facts, member));
        return wished.or(() -> facts.member(leader).filter(member -> of(member).isPresent()));
    }

    /**
     * A member's key still shows a replica if its agent has stopped during a promotion, which only its grant reveals.
     * A key with an earlier timeline than the granted one may be such a key, and one with a later timeline is not.
     * The granted timeline, or none, is also shown by a former primary that starts as a replica. That key differs in
     * having been written since the present leader took the lock.
     */
    private static boolean mayRunAsPrimary(Facts facts, Member member) {
        if (publishesPrimary(member)) {
            return true;
        }
        Optional<Timeline> granted = facts.view().flatMap(TimelineGrants::in).flatMap(key -> key.lastOf(member.name()));
        Optional<Timeline> highest = TimelineGrants.highestOf(member);
        if (granted.isEmpty() || highest.isEmpty()) {
            return false;
        }
        boolean lacksGranted = highest.get().isKnown() && highest.get().compareTo(granted.get()) < 0;
        boolean hasRejoined = highest.get().compareTo(granted.get()) > 0;
        boolean isKeyRecent = facts.leader().filter(lock -> member.modified().compareTo(lock.epoch()) > 0).isPresent();
        return lacksGranted || !(hasRejoined || isKeyRecent);
    }

    /**
     * The member to take a base backup from: a running replica tagged {@code clonefrom}, else the leader. Both, and then any streaming
     * replica, are first sought at the own site. Of several replicas
     * members choose by their own names, so that those that copy at the same time spread. Who is named by the sync key goes on to
     * count as one that has every commit: its copy comes from the leader, and not before that one is elected.
     */
    static Optional<Member> cloneSource(Facts facts, MemberName leader, boolean fromLeader) {
        Optional<SyncState> naming = Election.key(facts).filter(key -> Election.isNamed(key, facts.me()));
        if (naming.filter(key -> !key.leader().equals(Optional.of(leader))).isPresent()) {
            return Optional.empty();
        }
        List<Member> replicas = facts.view().stream().flatMap(view -> view.members().values().stream())
                .filter(member -> !fromLeader && naming.isEmpty() && !member.name().equals(leader) && !member.name().equals(facts.me()))
                .filter(member -> member.record().state().equals(PostgresState.RUNNING.wire()))
                .filter(member -> of(member).isPresent() && !mayRunAsPrimary(facts, member)).toList();
        Optional<Member> leading = facts.member(leader).filter(member -> of(member).isPresent());
        Predicate<Member> tagged = member -> Tags.clonefrom(member.record().tags());
        Optional<String> site = facts.settings().options().site().filter(own -> facts.memory().backoff().failures() < TRIES_AT_OWN_SITE);
        Predicate<Member> near = member -> site.isPresent() && site.equals(Sites.of(member));
        return pick(facts, replicas, near.and(tagged)).or(() -> leading.filter(near))
                .or(() -> pick(facts, replicas, near.and(Upstreams::isCurrent))).or(() -> pick(facts, replicas, tagged)).or(() -> leading);
    }

    private static Optional<Member> pick(Facts facts, List<Member> replicas, Predicate<Member> wanted) {
        List<Member> found = replicas.stream().filter(wanted).toList();
        return found.isEmpty() ? Optional.empty() : Optional.of(found.get(Math.floorMod(facts.me().value().hashCode(), found.size())));
    }

    private static boolean isCurrent(Member replica) {
        return replica.record().replicationState().equals(Optional.of("streaming")) && !replica.record().extra().containsKey(Member.MemberRecord.APPLY_DELAY);
    }

    /** Whether the running configuration has a replica stream from there, under the name that it is to have there. */
    static boolean isFollowed(Facts facts, Optional<Upstream> wanted) {
        Optional<String> name = facts.postgres().applicationName();
        boolean isMisnamed = wanted.isPresent() && name.isPresent() && !name.get().equals(wanted.get().nameFor(facts.me()))
                && (wanted.get().names().isPresent() || PrivateName.isOf(facts.me(), name.get()));
        return wanted.map(Upstreams::address).equals(facts.postgres().following()) && !isMisnamed;
    }

    static String address(Upstream upstream) {
        return upstream.host() + ":" + upstream.port();
    }

    /** Whether a member says that it is the one that replicas of its cluster stream from. */
    static boolean publishesLeader(Member member) {
        return publishesPrimary(member) || member.record().role() == PostgresRole.STANDBY_LEADER;
    }

    /** Whether a source says that it accepts connections; a remote one says nothing and counts as running. */
    static boolean publishesRunning(Facts facts, Upstream source) {
        return facts.member(source.name()).map(member -> member.record().state().equals(PostgresState.RUNNING.wire())).orElse(true);
    }

    static boolean publishesPrimary(Member member) {
        return member.record().role() == PostgresRole.PRIMARY;
    }
}
