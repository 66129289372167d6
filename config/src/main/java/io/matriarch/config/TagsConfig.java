package io.matriarch.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The section {@code tags}.
 *
 * @param all every tag that says something, in the order of the file; values are strings, numbers or booleans,
 *            or for the user's own tags also lists and maps
 */
public record TagsConfig(Map<String, Object> all, boolean nofailover, int failoverPriority, boolean noloadbalance,
                         boolean clonefrom, boolean nosync, boolean nostream, Optional<String> replicatefrom) {

    public TagsConfig {
        all = Collections.unmodifiableMap(new LinkedHashMap<>(all));
    }

    @Override
    public String toString() {
        return "TagsConfig" + Redaction.value("", all);
    }
}
