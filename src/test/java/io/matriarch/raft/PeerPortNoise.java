package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.dcs.ReplicatedStore.Consistency;
import io.matriarch.fuzz.Noise;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.CommandCodec;
import io.matriarch.store.LeaseTerms;
import io.matriarch.store.Op;
import io.matriarch.store.RangeRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;

/** Sends damaged messages to the port of a peer and looks at what it says to them. */
public final class PeerPortNoise implements AutoCloseable {

    private static final Set<Status.Code> PROPER = EnumSet.of(Status.Code.OK, Status.Code.INVALID_ARGUMENT, Status.Code.FAILED_PRECONDITION);
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    /** Of a watch, which may wait for as long as it was told to. */
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final HostPort NOWHERE = new HostPort("127.0.0.1", 1);

    private final String group;
    private final EventLoopGroup events = new NioEventLoopGroup(1);
    private final ExecutorService replies = Executors.newSingleThreadExecutor();
    private final GrpcLink link;

    public PeerPortNoise(HostPort peer, String group) {
        this.group = group;
        this.link = new GrpcLink(peer, events, replies, Optional.empty(),
                new PeerTimers(PeerOptions.standard(), System::nanoTime, Math::random), PeerTimers.Timer.CONNECTION);
    }

    private byte[] wholeMessage(Rpc rpc) {
        UUID id = new UUID(1, 2);
        WireOut charter = new WireOut();
        Charter.of(new UUID(3, 4), Map.of(NOWHERE, id)).write(charter);
        byte[] addresses = new WireOut().i32(1).text(NOWHERE.toString()).done();
        byte[] put = CommandCodec.encode(new Command.As("", 0, new Command.Put(Bytes.of("noise"), Bytes.of("1"), 0, true)));
        byte[] read = RemoteReads.encode(RangeRequest.prefix(Bytes.of("n")), Consistency.LINEARIZABLE, 500);
        byte[] command = CommandCodec.encode(new Command.Txn(List.of(), List.of(new Op.RangeOp(
                RangeRequest.prefix(Bytes.of("n")))), List.of()));
        return switch (rpc) {
            case HELLO, STATUS, SNAPSHOT -> new byte[0];
            case ACCEPT, COMMIT -> charter.done();
            case JOIN -> new Membership.Applicant(id, NOWHERE, Optional.of(id), true).encode();
            case PROPOSE -> new Call(id, 1, BatchCodec.encode(List.of(put, put))).encode();
            case RANGE -> read;
            case READ -> new WireOut().i64(500).flag(true).text("").i64(0).bytes(command).flag(false)
                    .uuid(id).i64(1).done();
            case WATCH -> new WireOut().text("a").text("b").i64(1).i64(1).done();
            case FORM, INVITE -> addresses;
            case TERM -> new WireOut().uuid(id).done();
            case SILENCE -> new WireOut().i32(LeaseTerms.tagOf(id)).i64(1).done();
            case REMOVED -> new WireOut().text(id.toString())
                    .bytes(new GroupStatus(group, GroupStatus.Formation.FORMED, List.of(), "", List.of()).encode())
                    .done();
            // a change that is carried out after damage must not be one that this group can make
            case CHANGE -> new GroupChange.Order(new GroupChange.Add(NOWHERE, true), true).encode();
        };
    }

    /** One call with a damaged message, often within a right frame. */
    public void strike(Noise noise) {
        Rpc rpc = noise.pick(List.of(Rpc.values()));
        byte[] message = noise.damaged(wholeMessage(rpc));
        if (leadsElsewhere(rpc, message)) {
            return;
        }
        byte[] framed = PeerEndpoint.frame(group, message);
        byte[] sent = noise.oneIn(10) ? Arrays.copyOf(framed, noise.below(framed.length)) : framed;
        boolean watch = rpc == Rpc.WATCH;
        Throwable refusal = link.call(rpc, sent, watch ? SHORT : PATIENCE).handle((answer, failure) -> failure).join();
        Status status = refusal == null ? Status.OK : Status.fromThrowable(refusal);
        assertTrue(PROPER.contains(status.getCode()) || watch && status.getCode() == Status.Code.DEADLINE_EXCEEDED,
                () -> rpc + ": " + status);
    }

    /** Whether a peer would look for another one at an address that is not of this machine. */
    private static boolean leadsElsewhere(Rpc rpc, byte[] message) {
        try {
            if (rpc == Rpc.JOIN) {
                return !Membership.Applicant.decode(new WireIn(message)).address().host().equals(NOWHERE.host());
            }
            return rpc == Rpc.CHANGE && !(GroupChange.Order.decode(new WireIn(message)).change() instanceof GroupChange.Transfer)
                    && !new String(message, StandardCharsets.ISO_8859_1).contains(NOWHERE.host());
        } catch (IllegalArgumentException unreadable) {
            return false;
        }
    }

    @Override
    public void close() {
        link.close();
        replies.shutdownNow();
        events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
