package io.matriarch.config;

import java.util.concurrent.Executor;

/**
 * Runs each task on a new daemon thread with the given name.
 *
 * <p>Work that may block must stay out of the common pool. On Java 25 with two cores that pool has one thread, which
 * also delivers the answers of the HTTP client and the exits of child processes.
 */
@Internal
public record OwnThread(String name) implements Executor {

    @Override
    public void execute(Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }
}
