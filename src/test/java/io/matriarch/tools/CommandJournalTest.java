package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.tools.cli.Operator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What commands that write the store themselves leave in the journal. */
class CommandJournalTest {

    private final FakeWorld world = new FakeWorld();

    private List<JournalEvent> events() {
        try (StoreDcs dcs = new StoreDcs(world.replicated, ClusterKeys.of("/service", "batman"))) {
            return StoppedCluster.events(dcs);
        }
    }

    @Test
    void eachChangeIsNotedWithItsAuthorAndWithoutItsTexts() {
        assertEquals(0, world.run("", "edit-config", "--force", "-s", "ttl=20", "-p", "archive_command=push --key hunter2"));
        assertEquals(0, world.run("", "edit-config", "--force", "-s", "pause=true"));
        List<JournalEvent> events = events();
        assertEquals(List.of("config changed the configuration: postgresql.parameters.archive_command, ttl", "pause changed the configuration: pause"),
                events.stream().map(event -> event.name() + " " + event.text()).toList());
        assertEquals(System.getProperty("user.name"), events.get(0).facts().get("by"));
        assertEquals(Operator.of(Map.of()).host(), events.get(0).facts().get("from"));
        assertFalse(events.get(0).line().contains("hunter2"), events.get(0).line());
    }

    @Test
    void aChangeThatWasNotMadeIsNotNoted() {
        world.write = new WriteResult.Rejected("changed");
        assertEquals(1, world.run("", "edit-config", "--force", "-s", "ttl=20"));
        assertEquals(List.of(), events());
    }

    @Test
    void aLargeChangeDoesNotEmptyTheJournal() {
        assertEquals(0, world.run("", "edit-config", "--force", "-s", "pause=true"));
        List<String> words = new ArrayList<>(List.of("edit-config", "--force"));
        IntStream.range(0, 160).forEach(i -> words.addAll(List.of("-p", "some_extension.some_parameter_" + i + "=text")));
        assertEquals(0, world.run("", words.toArray(String[]::new)));

        List<JournalEvent> events = events();
        assertEquals(List.of("pause", "config"), events.stream().map(JournalEvent::name).toList());
        assertEquals(System.getProperty("user.name"), events.get(1).facts().get("by"));
        assertEquals(true, events.get(1).facts().get("truncated"));
    }
}
