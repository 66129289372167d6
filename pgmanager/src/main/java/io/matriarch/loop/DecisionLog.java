package io.matriarch.loop;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Decision.Note;
import io.matriarch.ha.Effect;
import io.matriarch.ha.Observation;
import io.matriarch.ha.Rule;
import io.matriarch.ha.Tick;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Says what was decided, once when it changes and again every {@code loop_wait}. A race without a winner says each
 * sentence only once. The loop's thread alone.
 */
final class DecisionLog {

    private static final Logger LOG = LoggerFactory.getLogger("io.matriarch.ha");
    private static final int SENTENCES = 64;
    private static final Set<Rule> NO_ACTION = EnumSet.of(Rule.LEADING, Rule.LEADING_STANDBY, Rule.SYNC_STEP, Rule.FOLLOWING, Rule.NUDGE, Rule.FOLLOW_BACKOFF,
            Rule.FAILSAFE_PROMISED, Rule.PAUSED_WAITS, Rule.SWITCHOVER_CLEARED);
    private static final Set<Rule> OPEN_RACE = EnumSet.of(Rule.RACE_ASKS, Rule.RACE_AWAITS_ANSWERS,
            Rule.RACE_AWAITS_RESUME, Rule.RACE_NOT_HEALTHIEST, Rule.RACE_NOT_ALLOWED);

    private final Set<String> saidInRace = new HashSet<>();
    private final Map<String, Tick> said = new HashMap<>();
    private String last = "";

    void decided(Observation seen, Decision decision) {
        String prefix = decision.memory().paused() ? "PAUSE: " : "";
        boolean racing = OPEN_RACE.contains(decision.rule());
        if (!racing || saidInRace.size() >= SENTENCES) {
            saidInRace.clear();
        }
        for (Note note : decision.notes()) {
            if (racing ? saidInRace.add(note.text()) : isDue(seen, note.text())) {
                if (note.warning()) {
                    LOG.warn(note.text());
                } else {
                    LOG.info(note.text());
                }
            }
        }
        String sentence = prefix + decision.reason();
        boolean changed = !withoutNumbers(sentence).equals(last);
        last = withoutNumbers(sentence);
        boolean due = changed ? remember(seen, sentence) : isDue(seen, sentence);
        if (racing ? saidInRace.add(sentence) : due) {
            // one line for each heartbeat is enough, unless somebody looks closely
            boolean heartbeat = NO_ACTION.contains(decision.rule());
            LOG.atLevel(heartbeat ? Level.DEBUG : Level.INFO).log("Lock owner: {}; I am {}", owner(seen), seen.settings().me());
            LOG.info(heartbeat ? LogMarkers.HEARTBEAT : null, sentence);
        }
        LOG.debug("rule {} effects {}", decision.rule(), decision.effects());
    }

    void failed(Effect effect, String why) {
        LOG.warn("{} did not succeed: {}", effect.getClass().getSimpleName(), why);
    }

    private static String owner(Observation seen) {
        return seen.cluster().flatMap(ClusterView::leader).map(LeaderLock::holder).map(Object::toString)
                .orElse("None");
    }

    private boolean remember(Observation seen, String text) {
        if (said.size() >= SENTENCES) {
            said.clear();
        }
        said.put(withoutNumbers(text), seen.now());
        return true;
    }

    private boolean isDue(Observation seen, String text) {
        Optional<Tick> before = Optional.ofNullable(said.get(withoutNumbers(text)));
        if (before.isPresent() && seen.now().since(before.get()).compareTo(seen.settings().loopWait()) < 0) {
            return false;
        }
        return remember(seen, text);
    }

    private static String withoutNumbers(String text) {
        return text.replaceAll("\\d+ seconds", "# seconds");
    }
}
