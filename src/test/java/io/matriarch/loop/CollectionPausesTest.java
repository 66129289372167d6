package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class CollectionPausesTest {

    @Test
    void aLongPauseIsLoggedOnceAndShortOnesDoNotAddUp() {
        Logger log = new LoggerContext().getLogger("pauses");
        ListAppender<ILoggingEvent> written = new ListAppender<>();
        written.start();
        log.addAppender(written);
        Iterator<Long> totals = List.of(300L, 600L, 900L, 3900L, 3900L).iterator();
        CollectionPauses pauses = new CollectionPauses(totals::next, log);
        while (totals.hasNext()) {
            pauses.check();
        }
        assertEquals(List.of(3000L), written.list.stream().map(event -> event.getArgumentArray()[0]).toList());
    }

    @Test
    void theCollectionsOfThisProcessAreCounted() {
        long before = CollectionPauses.totalOfThisProcess();
        for (int i = 0; i < 100 && CollectionPauses.totalOfThisProcess() == before; i++) {
            System.gc();
        }
        assertTrue(CollectionPauses.totalOfThisProcess() > before);
    }
}
