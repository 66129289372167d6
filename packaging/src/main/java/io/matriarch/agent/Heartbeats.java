package io.matriarch.agent;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import io.matriarch.loop.LogMarkers;

/** Lets a line that says "no action" through only when it differs from the one before: {@code log.deduplicate_heartbeat_logs}. Threads: any. */
final class Heartbeats extends AppenderBase<ILoggingEvent> {

    private final Appender<ILoggingEvent> next;
    private String last = "";

    Heartbeats(Appender<ILoggingEvent> next) {
        this.next = next;
    }

    @Override
    protected void append(ILoggingEvent event) {
        String text = event.getFormattedMessage();
        boolean heartbeat = event.getMarkerList() != null && event.getMarkerList().contains(LogMarkers.HEARTBEAT);
        if (!heartbeat || !text.equals(last)) {
            next.doAppend(event);
        }
        last = heartbeat ? text : last;
    }

    @Override
    public void stop() {
        super.stop();
        next.stop();
    }
}
