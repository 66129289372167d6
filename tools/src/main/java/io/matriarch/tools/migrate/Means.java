package io.matriarch.tools.migrate;

import io.matriarch.cluster.MemberName;
import java.util.function.Consumer;

/**
 * What a migration works with besides the two stores.
 *
 * @param patience how long each step may take
 * @param say      gets one line for each thing that was done
 * @param allowsUnknownVersion whether the operator accepts a PostgreSQL that the agent does not know
 */
public record Means(MemberDoor door, Orders orders, Patience patience, Consumer<String> say,
                    boolean allowsUnknownVersion) {

    public Means(MemberDoor door, Orders orders, Patience patience, Consumer<String> say) {
        this(door, orders, patience, say, false);
    }

    /** Says that a program is started on a member, and orders that. Does not wait for it. */
    void start(MemberName member, String host, Orders.Agent agent) {
        say.accept(member + ": starting " + Movers.word(agent));
        orders.start(member, host, agent);
    }
}
