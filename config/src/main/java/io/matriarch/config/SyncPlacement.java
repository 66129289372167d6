package io.matriarch.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The key {@code synchronous_cross_site}: where synchronous standbys are, relative to the primary's site. */
@Internal
public enum SyncPlacement {
    ANY, LOCAL_ONLY, REMOTE_ONLY, PREFER_LOCAL, PREFER_REMOTE;

    public static final String KEY = "synchronous_cross_site";

    /** Returns the setting of a dynamic configuration. An invalid value counts as absent. */
    public static SyncPlacement in(Map<String, Object> dynamic) {
        return parse(String.valueOf(dynamic.get(KEY))).orElse(ANY);
    }

    static Optional<SyncPlacement> parse(String text) {
        return Arrays.stream(values()).filter(placement -> placement.name().equalsIgnoreCase(text)).findFirst();
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Checks whether commits may wait for a standby. Nothing is filtered if the primary has no site. */
    public boolean allows(Optional<String> primary, Optional<String> standby) {
        return (this != LOCAL_ONLY && this != REMOTE_ONLY) || prefers(primary, standby);
    }

    /** Checks whether a standby is where it is wanted. One without a site is neither local nor remote. */
    public boolean prefers(Optional<String> primary, Optional<String> standby) {
        if (this == ANY || primary.isEmpty()) {
            return true;
        }
        boolean wantsLocal = this == LOCAL_ONLY || this == PREFER_LOCAL;
        return standby.isPresent() && standby.equals(primary) == wantsLocal;
    }
}
