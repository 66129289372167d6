package io.matriarch.ha;

import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import java.util.Optional;

/**
 * The server a replica streams from.
 *
 * @param name     the member; also its own {@code application_name} and slot when it replicates
 * @param host     from its {@code conn_url}
 * @param timeline its timeline when published, 0 otherwise
 * @param remote   whether it is no member of this cluster
 * @param slot     the slot to use on a remote server
 * @param leader   the server whose log this one only passes on; empty when it is the leader itself
 * @param names    what it says private names of its replicas are made of; empty when they are to use their plain ones
 */
public record Upstream(MemberName name, String host, int port, Optional<String> database, int timeline,
                       boolean remote, Optional<String> slot, Optional<Upstream> leader, Optional<String> names) {

    /** One whose replicas have their plain names. */
    public Upstream(MemberName name, String host, int port, Optional<String> database, int timeline, boolean remote, Optional<String> slot,
                    Optional<Upstream> leader) {
        this(name, host, port, database, timeline, remote, slot, leader, Optional.empty());
    }

    /** One that writes the log. */
    public Upstream(MemberName name, String host, int port, Optional<String> database, int timeline, boolean remote, Optional<String> slot) {
        this(name, host, port, database, timeline, remote, slot, Optional.empty());
    }

    /** A member of this cluster. */
    public Upstream(MemberName name, String host, int port, Optional<String> database, int timeline) {
        this(name, host, port, database, timeline, false, Optional.empty());
    }

    /** The server of a member; empty if it has published no address that can be read. */
    public static Optional<Upstream> of(Member member) {
        return Upstreams.of(member);
    }

    /** The same server, which gets its log from this one. */
    Upstream behind(Optional<Upstream> other) {
        return new Upstream(name, host, port, database, timeline, remote, slot, other, names);
    }

    /** The {@code application_name} of a member that streams from here; a server of another cluster is told the own one instead. */
    public String nameFor(MemberName member) {
        return names.map(token -> PrivateName.of(member, token)).orElse(member.value());
    }
}
