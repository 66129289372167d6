package io.matriarch.tools.deploy.setup;

import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.UsageError;
import io.matriarch.tools.deploy.SetupFiles;
import io.matriarch.tools.deploy.hosts.YamlEdit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of {@code setup} that keeps an abandoned slot from filling the volume of a new cluster. */
final class SetupSlotLimit {

    static final String OPTION = "--max-slot-wal-keep-size";
    private static final long ROUNDED_FROM_MB = 10 * 1024;

    @Option(names = OPTION, paramLabel = "SIZE", description = {
        "The most WAL that replication slots may retain, such as 50GB; -1 for no limit.",
        "Default: a quarter of the data directory's volume on this machine; with --force, the earlier value."})
    private Optional<String> size = Optional.empty();

    /** The value to write, if any, and a paragraph about it for the operator. */
    record Choice(Optional<String> value, String remark) {
    }

    boolean isGiven() {
        return size.isPresent();
    }

    /** Returns the limit. A cluster may run with the files of an earlier run, so these keep theirs, or none. */
    Choice choose(YamlEdit earlier, Path dataDirectory, String command) {
        if (size.isPresent()) {
            if (!size.get().matches("-1|[1-9]\\d{0,8}MB|[1-9]\\d{0,5}GB|[1-9]\\d{0,2}TB")) {
                throw new UsageError("Invalid value for option '" + OPTION + "': '" + size.get()
                        + "' is neither -1 nor a size in MB, GB or TB below 1000TB, such as 50GB");
            }
            return new Choice(size, "");
        }
        if (!earlier.text().isEmpty()) {
            return new Choice(earlier.get(SetupFiles.SLOT_LIMIT), "");
        }
        Path existing = dataDirectory.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        long megabytes = Math.min(Integer.MAX_VALUE, (existing.toFile().getTotalSpace() / 4) >> 20);
        if (megabytes == 0) {
            throw new CtlError("the size of the volume of " + existing + " is unknown. Pass " + OPTION
                    + " with a quarter of the nodes' data volume");
        }
        String value = megabytes < ROUNDED_FROM_MB ? megabytes + "MB" : (megabytes >> 10) + "GB";
        return new Choice(Optional.of(value), "Replication slots may retain " + value + " of WAL, a quarter of this"
                + " machine's volume for " + existing + ".\nIf the nodes' volumes differ, run once the cluster is up:"
                + " " + command + " edit-config -p max_slot_wal_keep_size=SIZE\n\n");
    }
}
