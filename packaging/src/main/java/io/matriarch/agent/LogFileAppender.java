package io.matriarch.agent;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import io.matriarch.config.LogFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.Set;

/** {@code patroni.log}, moved to {@code patroni.log.1} when it is large enough, that one to {@code patroni.log.2} and so on. */
final class LogFileAppender extends RollingFileAppender<ILoggingEvent> {

    private static final String NAME = "patroni.log";

    private final LogFile config;

    LogFileAppender(LogFile config) {
        this.config = config;
        setFile(config.directory().resolve(NAME).toString());
    }

    @Override
    public void start() {
        FixedWindowRollingPolicy older = new FixedWindowRollingPolicy() {
            @Override
            protected int getMaxWindowSize() {
                return Integer.MAX_VALUE;
            }

            /** Logback would visit every number up to {@code log.file_num}. */
            @Override
            public void rollover() {
                int last = 1;
                while (last < config.kept() && Files.exists(Path.of(rawFileProperty() + "." + last))) {
                    last++;
                }
                setMaxIndex(last);
                super.rollover();
            }
        };
        older.setContext(getContext());
        older.setParent(this);
        older.setFileNamePattern(rawFileProperty() + ".%i");
        older.setMinIndex(1);
        older.start();
        SizeBasedTriggeringPolicy<ILoggingEvent> full = new SizeBasedTriggeringPolicy<>();
        full.setContext(getContext());
        full.setMaxFileSize(new FileSize(config.kept() == 0 ? Long.MAX_VALUE : config.size()));
        full.setCheckIncrement(Duration.buildByMilliseconds(0));
        full.start();
        setRollingPolicy(older);
        setTriggeringPolicy(full);
        super.start();
    }

    @Override
    public void openFile(String name) throws IOException {
        super.openFile(name);
        if (config.mode().isPresent()) {
            Files.setPosixFilePermissions(Path.of(name), permissions(config.mode().get()));
        }
    }

    /** The bits from the left to the right: reading, writing, executing for the owner, the group, all others. */
    private static Set<PosixFilePermission> permissions(int mode) {
        Set<PosixFilePermission> permissions = new HashSet<>();
        for (PosixFilePermission permission : PosixFilePermission.values()) {
            if ((mode >> (8 - permission.ordinal()) & 1) == 1) {
                permissions.add(permission);
            }
        }
        return permissions;
    }
}
