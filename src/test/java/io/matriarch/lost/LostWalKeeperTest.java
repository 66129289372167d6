package io.matriarch.lost;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.lost.KeptWal.Gap;
import io.matriarch.lost.KeptWal.Manifest;
import io.matriarch.removal.DataEvents;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LostWalKeeperTest implements LostWalKeeper.Server {

    private static final int SEGMENT = 16;
    private static final Manifest WAL = new Manifest("7301", Instant.parse("2026-12-01T10:00:00Z"), new Timeline(1),
            new Lsn(20), new Timeline(1), new Lsn(40), new Lsn(20), SEGMENT, Optional.empty());

    @TempDir
    Path parent;
    private final List<DataEvents.Event> events = new CopyOnWriteArrayList<>();
    private final NavigableMap<Long, Path> segments = new TreeMap<>();
    private final List<WalRecord> records = new ArrayList<>(List.of(commit(7)));
    private Instant now = WAL.keptAt();
    private Lsn valid = WAL.end();
    private boolean open = true;

    @BeforeEach
    void twoSegments() throws IOException {
        DataEvents.sendTo(events::add);
        events.clear();
        for (long number = 1; number <= 2; number++) {
            segments.put(number, Files.writeString(parent.resolve("segment" + number), "x".repeat(SEGMENT)));
        }
    }

    @Test
    void theNextAgentReportsOnceAndRemovesTheWalAfterAWeek() throws IOException {
        agent().keep(WAL, segments, List.of(), 100);
        agent().attend();
        now = now.plus(Duration.ofDays(7));
        agent().attend();
        assertEquals(1, events.size());
        assertEquals(Files.readString(Path.of("src/test/resources/golden/lost-commits-v1.txt")),
                Files.readString(kept().directory().resolve("report.json")).replace(parent.toString(), "/data"));

        Path renamed = Files.createDirectory(kept().directory().resolveSibling("mine"));
        now = now.plusSeconds(1);
        agent().attend();
        assertEquals(List.of(renamed), KeptWal.entries(renamed.getParent()));
    }

    @Test
    void aLateCopyReadsDeletedFilesAndDoesNotTrustThem() throws IOException {
        List<Runnable> late = new ArrayList<>();
        new LostWalKeeper(this, () -> now, late::add).keep(WAL, segments, List.of(), 100);
        Files.delete(segments.get(2L));
        late.get(0).run();
        assertEquals("x".repeat(8) + "\0".repeat(8), Files.readString(kept().wal().resolve("segment2")));
        assertEquals(WAL.fork(), kept().manifest().keptTo());

        valid = new Lsn(32);
        agent().attend();
        assertEquals(kept().reaching(valid, Optional.of(Gap.INTERRUPTED)), kept());
    }

    @Test
    void theCountDoesNotWaitForALongClone() throws IOException {
        open = false;
        records.add(0, insert(7));
        LostWalKeeper keeper = agent();
        keeper.keep(WAL, segments, List.of(), 100);
        assertTrue(keeper.attend());
        assertEquals(List.of(), events);

        now = now.plusSeconds(31);
        keeper.attend();
        assertTrue(keeper.attend());
        assertEquals(List.of(List.of("unknown (database 5, filenode 16400)")),
                events.stream().map(event -> event.facts().get("tables")).toList());
    }

    @Test
    void aCopyLeavesMostOfTheFreeSpace() throws IOException {
        assertEquals(1L << 30, WalCopy.allowance(0, 1L << 40, 0));
        assertEquals(0, WalCopy.allowance(4L << 30, 1L << 40, 0));
        assertEquals(0, WalCopy.allowance(100, 300, 0));
        try (WalCopy copy = new WalCopy(new KeptWal(parent.resolve("main.lost/a"), WAL))) {
            copy.open(segments, List.of(), WalCopy.allowance(0, 100, 0));
            copy.run();
        }
        assertEquals(List.of(kept().wal().resolve("segment1")), KeptWal.entries(kept().wal()));
        assertEquals(Optional.of(Gap.SIZE_LIMIT), kept().manifest().gap());
        assertEquals(WAL.end(), agent().keptEnd(WAL, SEGMENT));
        assertEquals(Lsn.ZERO, agent().keptEnd(WAL, 2 * SEGMENT), "space was freed");
        assertEquals(25, WalCopy.allowance(0, 400, 350), "a clone still fits");
    }

    @Test
    void aCopyWithoutAManifestIsAnEvent() throws IOException {
        Files.createDirectories(parent.resolve("main.lost/20261201T100000.000Z"));
        LostWalKeeper keeper = agent();
        keeper.attend();
        keeper.attend();
        assertEquals(List.of("LOST_WAL_NOT_KEPT"), events.stream().map(DataEvents.Event::name).toList());
    }

    @Test
    void withoutWalBeforeTheForkTheTablesAreUncertain() {
        CommitTally tally = new CommitTally(WAL.fork());
        List.of(insert(7), commit(7)).forEach(tally);
        assertTrue(tally.report(new KeptWal(parent, WAL), List.of()).otherTables());
    }

    @Test
    void tooManyOpenTransactionsMakeOnlyTheTablesUncertain() {
        CommitTally tally = new CommitTally(WAL.fork());
        tally.accept(new WalRecord(Lsn.ZERO, 0xD118, -1, 0, 0, ByteBuffer.allocate(0), 0));
        IntStream.rangeClosed(1, CommitTally.MOST_TRACKED + 1).forEach(xid -> tally.accept(insert(xid)));
        tally.accept(commit(1));
        LostCommits report = tally.report(new KeptWal(parent, WAL), List.of());
        assertEquals(1, report.transactions());
        assertTrue(report.otherTables());
    }

    private LostWalKeeper agent() {
        return new LostWalKeeper(this, () -> now, Runnable::run);
    }

    private KeptWal kept() throws IOException {
        return KeptWal.list(dataDirectory()).get(0);
    }

    private static WalRecord commit(int xid) {
        return new WalRecord(WAL.fork(), 0xD118, xid, 1, 0, ByteBuffer.allocate(10).put((byte) 255).put((byte) 8), 10);
    }

    private static WalRecord insert(int xid) {
        ByteBuffer block = ByteBuffer.allocate(16).putInt(0).putInt(1663).putInt(5).putInt(16400);
        return new WalRecord(WAL.fork(), 0xD118, xid, 10, 0, block, 16);
    }

    @Override
    public Path dataDirectory() {
        return parent.resolve("main");
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public Connection connect(Optional<String> database) throws SQLException {
        throw new SQLException("refused");
    }

    @Override
    public Lsn read(KeptWal kept, Consumer<WalRecord> consumer) {
        records.forEach(consumer);
        return valid;
    }
}
