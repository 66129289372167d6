package io.matriarch.config;

import java.util.List;
import java.util.Set;

/**
 * A configuration that was read and found usable.
 *
 * @param warnings what an operator should know, one sentence each; never holds a secret
 * @param settings every value in force with its origin, secrets redacted, in the order of the sections
 * @param skippedSecrets the full names of the keys whose files {@link ConfigLoader#loadForCheck} did without
 */
public record LoadedConfig(AgentConfig config, List<String> warnings, List<EffectiveSetting> settings,
                           Set<String> skippedSecrets) {

    public LoadedConfig(AgentConfig config, List<String> warnings, List<EffectiveSetting> settings) {
        this(config, warnings, settings, Set.of());
    }

    public LoadedConfig {
        warnings = List.copyOf(warnings);
        settings = List.copyOf(settings);
        skippedSecrets = Set.copyOf(skippedSecrets);
    }
}
