package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.matriarch.ha.Observation;
import io.matriarch.ha.Situation;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class DecisionLogTest {

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.matriarch.ha");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void leave() {
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    private List<String> said(Level level) {
        logger.setLevel(level);
        lines.list.clear();
        DecisionLog log = new DecisionLog();
        for (Situation situation : List.of(Situation.leading(), Situation.leading().lockedBy(Situation.B))) {
            Observation seen = situation.seen();
            log.decided(seen, situation.decision());
        }
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).filter(text -> !text.startsWith("rule ")).toList();
    }

    @Test
    void aRaceThatNobodyWinsIsLoggedOnceForEachReason() {
        logger.setLevel(Level.INFO);
        DecisionLog log = new DecisionLog();
        Situation behind = Situation.racing().answer(Situation.C, Situation.replicaAt(6000));
        List<String> first = race(log, behind);
        assertEquals(List.of(), race(log, behind));
        assertEquals(List.of("Wal position of b is ahead of my wal position"),
                race(log, Situation.racing().answer(Situation.B, Situation.replicaAt(6000))));
        log.decided(Situation.following().seen(), Situation.following().decision());
        assertEquals(first, race(log, behind));
    }

    private List<String> race(DecisionLog log, Situation answered) {
        lines.list.clear();
        log.decided(Situation.unlocked().seen(), Situation.unlocked().decision());
        log.decided(answered.seen(), answered.decision());
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void theOwnerOfTheLockIsNamedWhereSomethingIsDone() {
        String calm = "no action. I am (a), the leader with the lock";
        String lost = "demoting self because I do not have the lock and I was a leader";
        assertEquals(List.of(calm, "Lock owner: b; I am a", lost), said(Level.INFO));
        assertEquals(List.of("Lock owner: a; I am a", calm, "Lock owner: b; I am a", lost), said(Level.DEBUG));
    }
}
