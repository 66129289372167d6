package io.matriarch.postgres;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupReport.Fault;
import io.matriarch.cluster.Timeline;
import io.matriarch.postgres.Backups.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The {@link Repository} of pgBackRest 2.45 or later. */
final class PgBackRest implements Repository {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(45);
    /** With a wrong passphrase, messages quote what was decrypted. */
    private static final JsonMapper JSON = JsonMapper.builder().enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS).build();
    private static final Pattern PERCENT = Pattern.compile(", (\\d{1,3})\\.\\d\\d%\\)");
    private static final Pattern ERROR = Pattern.compile("ERROR: (\\[\\d+]: .*)");
    private static final Pattern CANNOT_DECRYPT = Pattern.compile("\\[(Format|Crypto|Checksum|JsonFormat)Error].*", Pattern.DOTALL);
    private static final Set<Integer> NO_STANZA = Set.of(1, 3);
    private static final Set<Integer> READABLE = Set.of(0, 2);
    private static final List<String> LIBPQ_OPTIONS = List.of("sslmode", "sslcert", "sslkey", "sslrootcert", "sslcrl", "krbsrvname");
    private static final int LONGEST_DETAIL = 400;

    private final PgBackRestConfig config;
    private final Programs programs;

    PgBackRest(PgBackRestConfig config, Programs programs) {
        this.config = config;
        this.programs = programs;
    }

    /** Returns empty unless the agents manage backups. */
    static Optional<Repository> of(ServerSettings settings, Programs programs) {
        return PgBackRestConfig.of(settings).map(config -> new PgBackRest(config, programs));
    }

    @Override
    public String archiveCommand() {
        return config.archiveCommand();
    }

    @Override
    public String restoreCommand(Path data) {
        return config.restoreCommand(data);
    }

    @Override
    public Optional<List<String>> labels() throws Failure {
        return info().map(info -> info.path("backup").findValuesAsText("label"));
    }

    @Override
    public Optional<BackupCatalog> catalog(Optional<BackupCatalog> known) throws Failure {
        Optional<JsonNode> info = info();
        return info.isEmpty() ? Optional.empty() : Optional.of(new PgBackRestListing(this, info.get(), known).catalog());
    }

    @Override
    public String history(Timeline timeline) throws Failure {
        JsonNode info = info().orElseThrow(() -> new Failure(Fault.OTHER_REPOSITORY, config.settings().location() + " has no stanza " + config.stanza()));
        return file(PgBackRestListing.archiveId(info) + "/" + WalSegments.historyName(timeline.value()));
    }

    /** {@code info} exits with 0 whatever it finds. */
    Optional<JsonNode> info(String... options) throws Failure {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--output=json", "info"));
        JsonNode stanza = json(query(arguments)).path(0);
        JsonNode status = stanza.path("repo").path(0).path("status");
        int code = status.path("code").asInt(1);
        if (READABLE.contains(code) || NO_STANZA.contains(code)) {
            return Optional.of(stanza).filter(found -> READABLE.contains(code));
        }
        String message = status.path("message").asText();
        throw CANNOT_DECRYPT.matcher(message).matches() ? new Failure(Fault.UNREADABLE, "the files in " + config.settings().location()
                + " cannot be decrypted, or are damaged; check backup.passphrase in this node's file") : new Failure(Fault.UNREACHABLE, printable(message));
    }

    /** Lists a directory of the stanza's archive. */
    JsonNode list(String directory) throws Failure {
        return json(query(List.of("--output=json", "repo-ls", "archive/" + config.stanza() + "/" + directory)));
    }

    /** Reads a file of the stanza's archive. */
    String file(String name) throws Failure {
        return query(List.of("repo-get", "archive/" + config.stanza() + "/" + name));
    }

    private static JsonNode json(String text) throws Failure {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new Failure(Fault.UNREADABLE, "the output of pgBackRest is not valid JSON: " + printable(e.getOriginalMessage()));
        }
    }

    private String query(List<String> arguments) throws Failure {
        try {
            Queue<String> output = new ConcurrentLinkedQueue<>(); // the result keeps only the end of a long listing
            run("off", arguments, Map.of(), QUERY_TIMEOUT, output::add);
            return String.join("", output);
        } catch (OperationFailedException e) {
            throw e.getCause() instanceof IOException ? new Failure(Fault.NOT_INSTALLED, e.getMessage() + "; install pgBackRest, or set backup.program")
                    : new Failure(Fault.UNREACHABLE, e.getMessage());
        }
    }

    @Override
    public void create(Connections.Target primary) throws OperationFailedException {
        onPrimary(primary, List.of("stanza-create"), percent -> { });
    }

    @Override
    public void backup(Connections.Target primary, boolean full, IntConsumer percent) throws OperationFailedException {
        onPrimary(primary, List.of("--type=" + (full ? "full" : "incr"), "backup"), percent);
    }

    /** pgBackRest connects as the agent does. libpq takes the host from the environment. */
    private void onPrimary(Connections.Target primary, List<String> command, IntConsumer percent) throws OperationFailedException {
        Path passwords = config.directory().resolve("pgpass");
        Map<String, String> environment = new HashMap<>(Map.of("PGHOST", primary.libpqHost(), "PGPASSFILE", passwords.toString(),
                "PGOPTIONS", SessionOptions.WRITABLE + " -c statement_timeout=0"));
        LIBPQ_OPTIONS.stream().filter(primary.login().options()::containsKey)
                .forEach(name -> environment.put("PG" + name.toUpperCase(Locale.ROOT), primary.login().options().get(name)));
        try {
            config.write();
            DurableFiles.write(passwords, PgPass.content("*", primary.port(), List.of(primary.login())), false);
        } catch (IOException e) {
            throw new OperationFailedException("cannot write " + passwords + ": " + e);
        }
        List<String> arguments = new ArrayList<>(List.of("--pg1-port=" + primary.port(), "--pg1-user=" + primary.login().username(),
                "--pg1-database=" + primary.database()));
        arguments.addAll(command);
        run("detail", arguments, environment, Programs.UNLIMITED, progress(percent));
    }

    @Override
    public void restore(String label, Place place, IntConsumer percent) throws OperationFailedException {
        List<String> arguments = new ArrayList<>(List.of("--pg1-path=" + place.data(), "--set=" + label, "--type=standby", "--target-timeline=current", "--delta"));
        place.tablespaces().ifPresent(directory -> arguments.add("--tablespace-map-all=" + directory));
        try {
            Path wal = place.data().resolve("pg_wal");
            if (Files.isSymbolicLink(wal)) {
                Path own = wal.resolveSibling("pg_wal.new"); // pgBackRest fails on a link that root has made
                Files.deleteIfExists(own);
                Files.move(Files.createSymbolicLink(own, OuterDirectories.end(wal)), wal, StandardCopyOption.ATOMIC_MOVE);
                arguments.add("--link-map=pg_wal=" + OuterDirectories.end(wal));
            }
            arguments.add("restore");
            run("detail", arguments, Map.of(), Programs.UNLIMITED, progress(percent));
            Path auto = place.data().resolve("postgresql.auto.conf");
            DurableFiles.write(auto, ConfigurationFiles.strip(Files.readString(auto)).replaceAll("\n*# Recovery settings generated by pgBackRest.*", ""),
                    new DataDirectory(place.data()).groupMayRead());
        } catch (IOException e) {
            throw new OperationFailedException("cannot restore into " + place.data() + ": " + e, e);
        }
    }

    private static Consumer<String> progress(IntConsumer percent) {
        return output -> PERCENT.matcher(output).results().reduce((earlier, later) -> later).ifPresent(last -> percent.accept(Integer.parseInt(last.group(1))));
    }

    private void run(String logLevel, List<String> arguments, Map<String, String> environment, Duration timeout, Consumer<String> output)
            throws OperationFailedException {
        try {
            config.write();
        } catch (IOException e) {
            throw new OperationFailedException("cannot write the configuration of pgBackRest to " + config.directory() + ": " + e);
        }
        List<String> words = new ArrayList<>(programs.prefix());
        words.addAll(config.words());
        words.addAll(List.of("--log-level-console=" + logLevel, "--log-level-stderr=error"));
        words.addAll(arguments);
        Programs.Result result = programs.watch(words, environment, timeout, output);
        if (!result.ok()) {
            Matcher error = ERROR.matcher(result.errors() + "\n" + result.output());
            throw new OperationFailedException("pgBackRest failed: " + printable(error.find() ? error.group(1) : result.complaint()));
        }
    }

    private static String printable(String message) {
        String line = message.lines().findFirst().orElse("").replaceAll("[\\p{Cntrl}\\x{FFFD}]", "?");
        return line.substring(0, Math.min(line.length(), LONGEST_DETAIL));
    }
}
