package io.matriarch.postgres;

import io.matriarch.cluster.PostgresState;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.TaskProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the data directory a copy of another server's. */
final class BaseBackup {

    private static final Logger LOG = LoggerFactory.getLogger(BaseBackup.class);
    private static final int ATTEMPTS = 2;
    private static final int SERVER_COMPRESSES = 15;
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(5);
    private static final Pattern MAPPING = Pattern.compile("--tablespace-mapping=((?:[^=\\\\]|\\\\.)+)=(.+)");
    private static final Set<String> OURS = Set.of("pgdata", "format", "wal-method", "xlog-method", "gzip", "version", "dbname",
            "host", "port", "username", "password", "no-password", "write-recovery-conf");

    private final DataDirectory dataDirectory;
    private final Programs programs;

    BaseBackup(DataDirectory dataDirectory, Programs programs) {
        this.dataDirectory = dataDirectory;
        this.programs = programs;
    }

    /** Copies beside the data directory and moves the finished copy in; a data directory with content is never touched. */
    void take(Work work, UpstreamServer source, ServerSettings settings) throws OperationFailedException {
        if (dataDirectory.kind() != PostgresStatus.DataDirectory.EMPTY) {
            throw new OperationFailedException("the data directory " + dataDirectory.path() + " is not empty");
        }
        work.show(PostgresState.CREATING_REPLICA);
        OperationFailedException last = null;
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            if (last != null) {
                LOG.warn("{}; trying again in {} s", last.getMessage(), BETWEEN_ATTEMPTS.toSeconds());
                work.pause(BETWEEN_ATTEMPTS);
            }
            try {
                copy(work, source, settings);
                return;
            } catch (OperationFailedException e) {
                work.goOn();
                last = e;
            }
        }
        throw last;
    }

    private void copy(Work work, UpstreamServer source, ServerSettings settings) throws OperationFailedException {
        try {
            dataDirectory.staging().prepare();
            List<String> arguments = new ArrayList<>(
                    List.of("--pgdata=" + dataDirectory.staging().path(), "-X", "stream",
                    "--no-password", "--dbname=" + source.backupConninfo()));
            List<String> options = options(settings.tools().basebackupOptions(), programs.binaries().majorVersion());
            new WalLocation(dataDirectory).option(options).ifPresent(options::add);
            arguments.add("--no-clean"); // its own cleanup would empty a volume that was mounted meanwhile
            arguments.addAll(options);
            arguments.addAll(ProgressOutput.option(options));
            AbandonedDirectories abandoned = new AbandonedDirectories(dataDirectory, settings);
            abandoned.setAside(source, options);
            dataDirectory.outer().expect(mapped(source.tablespaces(), options));
            work.goOn();
            Programs.Result result = programs.copy(work, TaskProgress.Kind.CLONE, programs.command("pg_basebackup", arguments), source.environment(),
                    Programs.UNLIMITED);
            if (!result.ok()) {
                throw new OperationFailedException("pg_basebackup from " + source + " failed: " + result.complaint());
            }
            dataDirectory.outer().accept();
            dataDirectory.staging().adopt();
            abandoned.recordOwnership();
        } catch (IOException e) {
            throw new OperationFailedException("cannot move the base backup into place: " + e.getMessage(), e);
        } finally {
            try {
                dataDirectory.staging().clear();
            } catch (IOException e) {
                LOG.warn("cannot remove {}: {}", dataDirectory.staging().path(), e.getMessage());
            }
        }
    }

    /** Where the copy has what the source has in these places. */
    static List<Path> mapped(List<Path> places, List<String> options) {
        Map<Path, Path> moved = new HashMap<>();
        for (String option : options) {
            Matcher m = MAPPING.matcher(option);
            if (m.matches()) {
                moved.put(Path.of(m.group(1).replace("\\=", "=")), Path.of(m.group(2).replace("\\=", "=")));
            }
        }
        return places.stream().map(place -> moved.getOrDefault(place, place)).toList();
    }

    /** The user's options without those that are ours, and a fast checkpoint unless the user chose. */
    static List<String> options(List<String> configured, int majorVersion) {
        List<String> options = new ArrayList<>();
        boolean choseCheckpoint = false;
        for (String option : configured) {
            String name = option.replaceFirst("^--?", "").split("=", 2)[0];
            boolean compressesHere = name.equals("compress") && (majorVersion < SERVER_COMPRESSES || !option.contains("=server-"));
            if (OURS.contains(name) || compressesHere) { // a copy that is used at once cannot be compressed
                LOG.warn("option {} of postgresql.basebackup is not allowed, ignoring it", name);
                continue;
            }
            choseCheckpoint |= name.equals("checkpoint") || name.equals("c");
            options.add(option);
        }
        if (!choseCheckpoint) {
            options.add("--checkpoint=fast");
        }
        return options;
    }
}
