package io.matriarch.tools.cli;

import io.matriarch.config.Internal;
import io.matriarch.config.UnitText;
import io.matriarch.dcs.Background;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/** The option {@code --timeout}: how long a command waits for one answer of the store or of a member. Any thread. */
@Internal
public final class CommandTimeout {

    public static final String OPTION = "--timeout";
    public static final String ADVICE = "To wait longer: matriarch --timeout TIME COMMAND";
    /** The wait for a port that accepts no connection, and the interval between progress reports. */
    public static final Duration BRIEF = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(CommandTimeout.class);
    private static final Duration USUAL = Duration.ofSeconds(30);
    private static final Duration LONGEST = Duration.ofDays(1);

    private volatile Consumer<String> progress;
    private volatile Optional<Duration> given = Optional.empty();

    public CommandTimeout(Consumer<String> progress) {
        this.progress = progress;
    }

    /** Moves progress messages to the debug level, for a command that waits for many answers concurrently. */
    public void hideProgress() {
        progress = LOG::debug;
    }

    /** Adds the option to the root, and to each command that has no option of this name. */
    public void install(CommandLine command) {
        if (command.getCommandSpec().findOption(OPTION) == null) {
            command.getCommandSpec().addOption(OptionSpec.builder(OPTION).paramLabel("TIME").type(Duration.class)
                    .converters(this::set).hidden(command.getParent() != null)
                    .description("Wait this long for each answer of the store or a member. Default: up to 30s.")
                    .build());
        }
        command.getSubcommands().values().forEach(this::install);
    }

    public Duration set(String text) {
        Duration time = Duration.ofSeconds(UnitText.parse(text, "s").orElse(0));
        if (time.toSeconds() < 1 || time.compareTo(LONGEST) > 0) {
            throw new TypeConversionException("'" + text + "' is not a time from 1s to 1d, such as 90 or 2min.");
        }
        given = Optional.of(time);
        return time;
    }

    public boolean isGiven() {
        return given.isPresent();
    }

    public Duration orElse(Duration usual) {
        return given.orElse(usual);
    }

    public Duration limit() {
        return orElse(USUAL);
    }

    public void report(String subject, Duration waited) {
        progress.accept("Waiting for " + subject + " (" + waited.toSeconds() + " s)");
    }

    /** Reports at intervals what the command waits for, until the result is closed. */
    Background.Repetition reporting(String subject) {
        long begun = System.nanoTime();
        return Background.repeat(LOG, "report progress", BRIEF,
                () -> report(subject, Duration.ofNanos(System.nanoTime() - begun)));
    }

    public <T> T reporting(String subject, Supplier<T> call) {
        Background.Repetition reports = reporting(subject);
        try (reports) {
            return call.get();
        }
    }
}
