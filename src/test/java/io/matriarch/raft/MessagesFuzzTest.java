package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.dcs.ReplicatedStore.Consistency;
import io.matriarch.fuzz.Noise;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.CommandCodec;
import io.matriarch.store.Event;
import io.matriarch.store.KeyValue;
import io.matriarch.store.RangeRequest;
import io.matriarch.store.Store;
import io.matriarch.store.StoreLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Damaged messages between peers are refused or read as others, whatever is damaged. */
class MessagesFuzzTest {

    private static final HostPort ADDRESS = new HostPort("10.0.0.1", 2380);
    private static final UUID ID = new UUID(1, 2);
    private static final long ROOM = 1 << 17;

    static List<Arguments> messages() {
        KeyValue kv = new KeyValue(Bytes.of("k"), Bytes.of("v"), 1, 2, 3, 4);
        Charter charter = Charter.of(new UUID(3, 4), Map.of(ADDRESS, ID, new HostPort("b", 1), new UUID(5, 6)));
        WireOut charterBytes = new WireOut();
        charter.write(charterBytes);
        List<byte[]> commands = List.of(CommandCodec.encode(new Command.Put(Bytes.of("k"), Bytes.of("v"), 0, false)),
                CommandCodec.encode(new Command.Barrier()));
        ChangeReport.Footing footing = new ChangeReport.Footing(List.of(ADDRESS, ADDRESS), List.of(), List.of(ADDRESS));
        return List.of(
                message("hello", new Hello(ID, ADDRESS, new TreeSet<>(List.of("a:1", "b:1")), Stage.ACCEPTED,
                        Optional.of(charter), new TreeSet<>(List.of(ID)), true,
                        Optional.of(ID), Set.of(new UUID(7, 8))).encode(), Hello::decode),
                message("charter", charterBytes.done(), bytes -> Charter.read(new WireIn(bytes))),
                message("call", new Call(ID, 7, new byte[] {1, 2, 3}).encode(), bytes -> Call.decode(new WireIn(bytes))),
                message("done", new Answer.Done(7, new byte[] {1, 2}).encode(), Answer::decode),
                message("another leads", new Answer.NotLeader(Optional.of(ADDRESS)).encode(), Answer::decode),
                message("reply", StoreMachine.Reply.repeated().encode(), StoreMachine.Reply::decode),
                message("batch", BatchCodec.encode(commands), BatchCodec::decode),
                message("joint entry", JointEntries.encode(List.of(new Call(ID, 1, new byte[] {1}))), JointEntries::decode),
                message("results", BatchCodec.encodeResults(commands), BatchCodec::decodeResults),
                message("watch", new WatchBatch(false, 9, List.of(new Event(Event.Type.PUT, kv, Optional.of(kv)),
                        new Event(Event.Type.DELETE, kv, Optional.empty()))).encode(5), bytes -> {
                            WireIn in = new WireIn(bytes);
                            in.i64();
                            return WatchBatch.decode(in);
                        }),
                message("read", RemoteReads.encode(RangeRequest.prefix(Bytes.of("k")), Consistency.LINEARIZABLE, 500),
                        bytes -> RemoteReads.Request.decode(new WireIn(bytes))),
                message("applicant", new Membership.Applicant(ID, ADDRESS, Optional.of(ID), true).encode(),
                        bytes -> Membership.Applicant.decode(new WireIn(bytes))),
                message("order", new GroupChange.Order(new GroupChange.Replace(ADDRESS, ADDRESS), true).encode(),
                        bytes -> GroupChange.Order.decode(new WireIn(bytes))),
                message("report", new ChangeReport("", ChangeReport.Refusal.QUORUM, footing, footing, List.of("a"), "done").encode(),
                        ChangeReport::decode),
                message("status", new GroupStatus("g", GroupStatus.Formation.FORMED, List.of(ADDRESS), "", List.of(
                        new GroupStatus.PeerStatus("x", ADDRESS, GroupStatus.Role.LEADER, true, true, 5, 6, 7,
                                OptionalLong.of(8)))).encode(), GroupStatus::decode));
    }

    private static Arguments message(String name, byte[] whole, Function<byte[], Object> reader) {
        return Arguments.of(name, whole, reader);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("messages")
    void damagedMessages(String name, byte[] whole, Function<byte[], Object> reader) {
        reader.apply(whole);
        AtomicInteger refused = new AtomicInteger();
        Noise.rounds(1_500, noise -> {
            byte[] bytes = noise.damaged(whole);
            Noise.allocatingAtMost(ROOM + 200L * bytes.length, () -> {
                try {
                    reader.apply(bytes);
                } catch (IllegalArgumentException e) {
                    refused.incrementAndGet();
                }
            });
        });
        assertTrue(refused.get() > 0, name + ": nothing was refused");
    }

    @Test
    void damagedSnapshotFiles(@TempDir Path directory) throws IOException {
        Store store = new Store(StoreLimits.STANDARD);
        store.apply(1, 0, new Command.Put(Bytes.of("k"), Bytes.of("v"), 0, false));
        RecentCalls calls = new RecentCalls();
        calls.add(ID, 1);
        Path file = directory.resolve("snapshot");
        new SnapshotFile(calls, new LastBatches(), store).write(file);
        byte[] whole = Files.readAllBytes(file);
        Noise.rounds(300, noise -> {
            Files.write(file, noise.damaged(whole));
            try {
                assertEquals(store.revision(), SnapshotFile.read(file).store().revision(), "damage to the calls alone");
            } catch (IOException refused) {
                assertTrue(Files.exists(file));
            }
        });
    }
}
