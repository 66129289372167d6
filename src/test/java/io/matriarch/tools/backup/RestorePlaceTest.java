package io.matriarch.tools.backup;

import static io.matriarch.tools.backup.BackupWorld.backup;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.BackupCatalog.Backup;
import io.matriarch.cluster.BackupReport.Fault;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.OldRepository;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.RestoreOperation.Kept;
import io.matriarch.cluster.RestoreOperation.Order;
import io.matriarch.cluster.RestoreOperation.Step;
import io.matriarch.cluster.RestoreOperation.Target;
import io.matriarch.cluster.RestoreOperation.TargetKind;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.Timeline;
import io.matriarch.tools.FakeWorld;
import io.matriarch.tools.cli.CtlError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestorePlaceTest {

    private final BackupWorld backups = new BackupWorld();

    private String place(boolean beside, String named, Backup backup, Backup... later) {
        try {
            RestorePlace place = RestorePlace.of(backups.cluster(), new RestoreSource(new Target(TargetKind.LATEST, ""), new Timeline(1), backup, 0, List.of(later), List.of()),
                    beside, Optional.ofNullable(named));
            return "on " + place.member() + (place.overOwnData() ? " over its data" : " next to its data");
        } catch (CtlError e) {
            return e.getMessage();
        }
    }

    /** Member a is the primary. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ok      | ok            | ok         | false |   | on b next to its data
            ok      | sync          | ok         | false |   | on c next to its data
            ok      | broken        | ok         | false |   | on c next to its data
            ok      | empty         | ok         | false |   | on c next to its data
            ok      | full          | empty      | false |   | on c over its data
            ok      | full          | full       | false |   | on a next to its data
            foreign | broken        | broken     | false |   | on a next to its data
            full    | full          | full       | false |   | on b over its data
            linked  | linked        | linked     | false |   | on b over its data
            linked  | linked        | linked     | true  |   | on b next to its data
            linked  | broken        | broken     | false |   | a would have to restore over its own data (tablespaces or a linked pg_wal), but is the primary
            full    | full sync     | broken     | false |   | on b over its data
            full    | full sync strict | broken  | false |   | but is the only synchronous standby in strict mode
            down    | full          | full       | false | b | but no primary is running
            down empty | empty      | empty      | false |   | on a over its data
            linked  | linked keeper | linked     | false |   | on c over its data
            ok      | empty keeper  | ok         | false | b | b keeps the data from before the last restore
            ok      | nofailover    | ok         | false |   | on c next to its data
            ok      | nofailover    | ok         | true  |   | on b next to its data
            full    | full          | full       | true  |   | c has no free space
            full    | full          | full       | true  |   | backup.copy_space_percent
            down    | full          | full       | false | b | backup.copy_space_percent
            ok      | ok            | full copy  | false |   | on c next to its data
            ok      | ok            | ok         | false | a | on a next to its data
            ok      | ok            | ok         | false | z | has no member 'z'
            """)
    void choosesTheMember(String a, String b, String c, boolean beside, String named, String expected) {
        Map.of("a", a, "b", b, "c", c).forEach(this::describe);
        String result = place(beside, named, backup("F", "02:00", 1, 2));
        assertTrue(result.contains(expected), result);
    }

    @Test
    void anEarlierReleaseThatCannotReadTheCatalogGetsNoCopyNextToItsData() {
        Backup backup = backup("F", "02:00", 1, 2);
        assertEquals("on b next to its data", place(false, "b", backup));
        backups.state(state -> state.catalog = Optional.of(OldRepository.catalog(9000, 1)));
        for (boolean beside : List.of(false, true)) {
            String refusal = place(beside, "b", backup);
            assertTrue(refusal.contains("b runs an earlier version"), refusal);
        }
        backups.world.empty.add("b");
        assertEquals("on b over its data", place(false, "b", backup));
    }

    private void describe(String name, String words) {
        FakeWorld world = backups.world;
        MemberName member = new MemberName(name);
        RestoreOperation earlier = RestoreOperation.begin("r1", "ann", FakeWorld.NOW,
                new Order(new Target(TargetKind.LATEST, ""), new Timeline(1), "F", member, false, false, false), Optional.empty());
        backups.report(name, !words.contains("full"), words.contains("linked"));
        for (String word : words.split(" ", -1)) {
            switch (word) {
                case "broken" -> backups.report(name, true, false, Fault.UNREACHABLE);
                case "foreign" -> backups.report(name, true, false, Fault.OTHER_CLUSTER);
                case "empty" -> world.empty.add(name);
                case "down" -> world.leader = Optional.empty();
                case "nofailover" -> world.nofailover.add(name);
                case "sync" -> world.sync = Optional.of(new SyncState(Optional.of(BackupWorld.A), 0, Set.of(member), new Revision(4)));
                case "strict" -> world.config.putAll(Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
                case "copy" -> backups.store(earlier);
                case "keeper" -> backups.store(earlier.with(next -> {
                    next.step = Step.COMMITTED;
                    next.kept = Optional.of(new Kept(member, "r1"));
                }));
                default -> assertTrue(Set.of("ok", "full", "linked").contains(word), word);
            }
        }
    }

    @Test
    void aBackupWithTablespacesIsRestoredOverOwnData() {
        assertEquals("on b over its data", place(false, null, backup("F", "02:00", 1, 2, 7L)));
    }

    @Test
    void aCopyMustNotReplayTheCreationOfALiveTablespace() {
        backups.state(state -> state.tablespaces = List.of(7L));
        Backup without = backup("F", "02:00", 1, 2);
        assertTrue(place(true, null, without).contains("OID 7 was created after backup F"));
        assertTrue(place(true, null, without, backup("I", "04:00", 1, 4, 7L)).contains("OID 7 was created after backup F"));
        assertEquals("on b next to its data", place(true, null, without, backup("I", "04:00", 1, 4)));
        assertEquals("on b next to its data", place(true, null, backup("F", "02:00", 1, 2, 7L)));
    }
}
