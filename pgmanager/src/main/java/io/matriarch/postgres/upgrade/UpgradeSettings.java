package io.matriarch.postgres.upgrade;

import io.matriarch.postgres.ConfigurationFiles;
import io.matriarch.postgres.ControlFile;
import io.matriarch.postgres.KnownParameters;
import io.matriarch.postgres.ServerSettings;
import io.matriarch.postgres.VersionSettings;
import io.matriarch.postgres.copy.CopySettings;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * A member's configuration in both major versions. The rehearsal and the real run take theirs from here.
 *
 * @param before what is in effect
 * @param after  what will be: without the settings that the new version rejects, and with those that only it knows
 * @param limits the values that the agent passes on the command line
 */
record UpgradeSettings(Map<String, String> before, Map<String, String> after, Map<String, String> limits,
                       int walSegmentBytes) {

    static UpgradeSettings of(ConfigurationFiles files, ServerSettings settings, ControlFile.Contents control,
                              KnownParameters ofNewVersion) throws IOException {
        Map<String, String> before = files.inEffect();
        Map<String, String> wanted = new TreeMap<>(settings.parameters().file());
        wanted.putAll(before);
        Map<String, String> after = new CopySettings(Map.of(), wanted).forLeading();
        after.keySet().removeAll(VersionSettings.rejected(after, ofNewVersion::accepted));
        after.remove("data_directory");
        return new UpgradeSettings(before, after, settings.parameters().controlledFor(control.limits()),
                control.walSegmentBytes());
    }
}
