package io.matriarch.agent;

import io.matriarch.config.ConfigException;
import io.matriarch.config.EffectiveSetting;
import io.matriarch.config.LogConfig;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configuration of a process, which can be read again while it runs. One that cannot be used changes nothing. Any thread. */
final class LivingConfig<T> {

    private static final Logger LOG = LoggerFactory.getLogger(LivingConfig.class);

    private final Reader<T> reader;
    private final Function<T, LogConfig> section;
    private final AtomicLong reloads = new AtomicLong();
    private volatile T config;
    private long reloadInForce;
    private LogConfig log;

    /** Where a configuration comes from. */
    interface Reader<T> {
        T read() throws ConfigException;
    }

    /**
     * @param config  in force
     * @param section what it says of the log
     */
    LivingConfig(T config, Reader<T> reader, Function<T, LogConfig> section) {
        this.config = config;
        this.reader = reader;
        this.section = section;
        this.log = section.apply(config);
    }

    /** The configuration, after its warnings have been logged. */
    static <T> T warned(T config, List<String> warnings) {
        warnings.forEach(LOG::warn);
        return config;
    }

    /** Names the keys whose files systemd has copied at the start of the unit. */
    static void noteCredentials(List<EffectiveSetting> settings, Map<String, String> environment) {
        String directory = environment.getOrDefault("CREDENTIALS_DIRECTORY", "");
        if (directory.isEmpty()) {
            return;
        }
        List<String> prefixes = List.of(directory + "/", "$CREDENTIALS_DIRECTORY/", "${CREDENTIALS_DIRECTORY}/");
        List<String> keys = settings.stream()
                .filter(setting -> prefixes.stream().anyMatch(String.valueOf(setting.value())::startsWith))
                .map(setting -> String.join(".", setting.path())).distinct().toList();
        if (!keys.isEmpty()) {
            LOG.info("{}: a reload does not renew a systemd credential; if its source has changed, restart the unit",
                    String.join(", ", keys));
        }
    }

    T current() {
        return config;
    }

    /** Reads it again, takes over what it says of the log, and says in the log what has become of it. */
    void reload() {
        long number = reloads.incrementAndGet();
        T read;
        try {
            read = reader.read();
        } catch (ConfigException e) {
            LOG.error("The configuration was not reloaded, the former one stays in effect: {}", e.getMessage());
            return;
        }
        LogConfig wanted = section.apply(read);
        boolean taken = keepLog(wanted, number) || AgentLog.reconfigure(wanted, () -> claimLog(wanted, number));
        take(read, number, taken);
    }

    /** Returns whether this reload has no log to open. No earlier reload can change the log after that. */
    private synchronized boolean keepLog(LogConfig wanted, long number) {
        return number < reloadInForce || (wanted.equals(log) && claimLog(wanted, number));
    }

    /** Records the log settings of this reload. Returns false if a later one was faster. */
    private synchronized boolean claimLog(LogConfig wanted, long number) {
        if (number < reloadInForce) {
            return false;
        }
        reloadInForce = number;
        log = wanted;
        return true;
    }

    /** Files are opened without the lock, so a reload that hung may end after a later one. */
    private synchronized void take(T read, long number, boolean taken) {
        if (number < reloadInForce) {
            return;
        }
        reloadInForce = number;
        LOG.info(read.equals(config) ? "No local configuration items changed." : taken ? "Reloaded the configuration."
                : "Reloaded the configuration except for the log section.");
        config = read;
    }
}
