package io.matriarch.ha;

import java.util.List;

/**
 * The parameter {@code synchronous_standby_names} of the local server.
 *
 * @param text       as the running server has it in effect; the configured one when none runs; empty when none
 * @param configured as the next reload or start will have it
 * @param managed    whether the value was set here, in place of the user's own
 * @param slots      the {@code synchronized_standby_slots} that were set with it; a user's own value overrides them
 */
public record StandbyNames(String text, String configured, boolean managed, List<String> slots) {

    public static final StandbyNames NONE = new StandbyNames("", "", false);

    public StandbyNames {
        slots = List.copyOf(slots);
    }

    public StandbyNames(String text, String configured, boolean managed) {
        this(text, configured, managed, List.of());
    }

    /** Whether the running server has taken over what is configured. */
    public boolean isSettled() {
        return text.equals(configured);
    }
}
