package io.matriarch.loop;

import io.matriarch.config.Internal;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** Markers by which appenders recognize log messages. */
@Internal
public final class LogMarkers {

    /** A decision that changes nothing. */
    public static final Marker HEARTBEAT = MarkerFactory.getMarker("HEARTBEAT");

    private LogMarkers() {
    }
}
