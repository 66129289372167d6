package io.matriarch.cluster;

import io.matriarch.config.Internal;
import java.util.Collection;
import java.util.Locale;

/** Names the replication slots of members, as Patroni does. */
@Internal
public final class MemberSlots {

    private static final int LONGEST = 63;

    private MemberSlots() {
    }

    public static String name(String member) {
        StringBuilder name = new StringBuilder();
        member.toLowerCase(Locale.ROOT).codePoints().forEach(c -> {
            if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_') {
                name.appendCodePoint(c);
            } else if (c == '-' || c == '.') {
                name.append('_');
            } else {
                name.append('u').append(String.format(Locale.ROOT, "%04d", c));
            }
        });
        return name.length() > LONGEST ? name.substring(0, LONGEST) : name.toString();
    }

    /** Checks that every election hears a standby that has one of these slots. An election hears quorum + 1 voters. */
    public static boolean coverElections(Collection<String> slots, SyncState key) {
        return key.standbys().stream().filter(voter -> !slots.contains(name(voter.value()))).count() <= key.quorum();
    }
}
