package io.matriarch.ha;

import io.matriarch.cluster.Lsn;
import io.matriarch.config.Internal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How a logical slot is read.
 *
 * @param start   the position that its connected consumer has asked for
 * @param awaited the physical slots that must confirm a change before PostgreSQL sends it
 */
@Internal
public record SlotReader(Optional<Lsn> start, List<String> awaited) {

    public static final SlotReader UNKNOWN = new SlotReader(Optional.empty(), List.of());
    private static final Pattern START = Pattern.compile(
            "START_REPLICATION\\s+SLOT\\s+\\S+\\s+LOGICAL\\s+(\\p{XDigit}{1,8}/\\p{XDigit}{1,8})\\b");
    private static final Pattern NAME = Pattern.compile("\\w+");

    /** Takes the command of the slot's walsender, and {@code synchronized_standby_slots} if that applies. */
    public static SlotReader of(String command, String standbySlots) {
        Matcher start = START.matcher(command);
        return new SlotReader(start.find() ? Optional.of(Lsn.parse(start.group(1))) : Optional.empty(),
                NAME.matcher(standbySlots.toLowerCase(Locale.ROOT)).results().map(MatchResult::group).toList());
    }
}
