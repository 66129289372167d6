package io.matriarch.rest;

import io.matriarch.config.RestApiConfig;
import java.util.Map;
import java.util.Optional;

/** Port: what the REST API serves below {@code /console}, but for files. Threads: any; {@link #follow} alone never waits. */
public interface Console {

    /** Is told how the API serves, before the first request and when that changes. */
    void serve(RestApiConfig config);

    /**
     * Answers a question.
     *
     * @param name  the last part of the path, as {@code state}
     * @param query its parameters
     * @return empty when there is no such document
     */
    Optional<Answer> get(String name, Map<String, String> query);

    /**
     * Begins something that changes the cluster. Who asks has been let in.
     *
     * @param action         as the page sent it
     * @param authorization the login that came with it, as that header has it
     */
    Answer act(Map<String, Object> action, Optional<String> authorization);

    /**
     * Has a subscriber told what changes, until the result is closed.
     *
     * @return empty while there are too many
     */
    Optional<Subscription> follow(Subscriber subscriber);

    /** @param json one value */
    record Answer(int status, String json) {
    }

    /** Who keeps a stream of events open. */
    interface Subscriber {

        /**
         * Gets an event, and never waits.
         *
         * @param event   in the form of {@code text/event-stream}, shared with other subscribers
         * @param lasting whether it has to arrive, unless a newer one does; others may be left out for a slow subscriber
         */
        void tell(byte[] event, boolean lasting);
    }

    /** Ends when closed; once is enough. */
    @FunctionalInterface
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
