package io.matriarch.etcdapi;

import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.Store;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The calls of {@code etcdserverpb.Cluster}, and how members tell each other where clients find them. */
final class ClusterCalls {

    private static final String NOTE = "member/";

    private final Backend backend;

    private ClusterCalls(Backend backend) {
        this.backend = backend;
    }

    static void register(Calls calls, Backend backend) {
        ClusterCalls cluster = new ClusterCalls(backend);
        calls.unary("/etcdserverpb.Cluster/MemberList", cluster::list);
        calls.unary("/etcdserverpb.Cluster/MemberAdd", cluster::add);
        calls.unary("/etcdserverpb.Cluster/MemberRemove", cluster::remove);
        calls.unary("/etcdserverpb.Cluster/MemberUpdate", cluster::update);
        calls.unary("/etcdserverpb.Cluster/MemberPromote", cluster::promote);
    }

    /** What a member says of itself; the command that makes it known to all. */
    static Command.Note introduction(long memberId, String name, List<String> clientUrls) {
        return new Command.Note(noteName(memberId), Bytes.of(name + "\n" + String.join(",", clientUrls)));
    }

    static Bytes noteName(long memberId) {
        return Bytes.of(NOTE + Long.toHexString(memberId));
    }

    /**
     * Patroni before 4.1.1 asks where the members are before it logs in, and for ever after with the token it has; {@code etcdctl
     * --cluster} asks without its user. Whoever is no user is told where to log in, and nothing else.
     */
    private CompletableFuture<Message> list(Call call, Message m) {
        boolean doorsOnly = backend.readHere(store -> {
            try {
                backend.requireUser(call, store);
                return false;
            } catch (CallRefused stranger) {
                return true;
            }
        });
        CompletableFuture<Map<Bytes, Bytes>> notes = m.flag("linearizable")
                ? backend.readCurrent(call, ClusterCalls::notes)
                : CompletableFuture.completedFuture(backend.readHere(ClusterCalls::notes));
        return notes.thenApply(known -> all("MemberListResponse", known, 0)).thenApply(all -> doorsOnly ? doors(all) : all);
    }

    private Message doors(Message all) {
        Message answer = backend.answer("MemberListResponse", 0);
        for (Message member : all.messages("members")) {
            Message door = backend.fresh("Member");
            member.list("clientURLs", String.class).forEach(url -> door.add("clientURLs", url));
            answer.add("members", door);
        }
        return answer;
    }

    /** @param gone a member that is left out; 0 for none */
    private Message all(String shape, Map<Bytes, Bytes> known, long gone) {
        Message answer = backend.answer(shape, 0);
        backend.ports().group().facts().members().stream().filter(member -> member.id() != gone)
                .forEach(member -> answer.add("members", member(member, known)));
        return answer;
    }

    /** The member need not run: it is taken in when it starts. */
    private CompletableFuture<Message> add(Call call, Message m) {
        backend.requireRoot(call);
        String url = url(m);
        OptionalLong id = backend.ports().group().idAt(url);
        if (id.isEmpty()) {
            throw new CallRefused(Status.BAD_URLS);
        }
        return current(call, backend.ports().group().expect(url, m.flag("isLearner"))).thenApply(known -> {
            Message answer = all("MemberAddResponse", known, 0);
            backend.ports().group().facts().members().stream().filter(member -> member.id() == id.getAsLong()).findFirst()
                    .ifPresent(member -> answer.set("member", member(member, known)));
            return answer;
        });
    }

    private CompletableFuture<Message> remove(Call call, Message m) {
        backend.requireRoot(call);
        long id = m.number("ID");
        Map<Bytes, Bytes> known = backend.readHere(ClusterCalls::notes);
        // the member that answers may be the one that is removed: it is not asked what is current
        return backend.ports().group().remove(id).thenCompose(outcome -> {
            require(outcome);
            // what the member said of itself is shown to nobody from here on, so it does no harm where this fails
            return known.containsKey(noteName(id)) ? backend.propose(call, new Command.Note(noteName(id), Bytes.EMPTY))
                    .handle((result, failure) -> known) : CompletableFuture.completedFuture(known);
        }).thenApply(all -> all("MemberRemoveResponse", all, id));
    }

    private CompletableFuture<Message> update(Call call, Message m) {
        backend.requireRoot(call);
        String url = url(m);
        if (backend.ports().group().idAt(url).isEmpty()) {
            throw new CallRefused(Status.BAD_URLS);
        }
        CompletableFuture<StoreGroup.Change> change = backend.ports().group().update(m.number("ID"), url).thenApply(outcome -> {
            if (outcome == StoreGroup.Change.NOT_POSSIBLE) {
                throw new CallRefused(Status.MOVES_ITSELF);
            }
            return outcome;
        });
        return current(call, change).thenApply(known -> all("MemberUpdateResponse", known, 0));
    }

    private CompletableFuture<Message> promote(Call call, Message m) {
        backend.requireRoot(call);
        return current(call, backend.ports().group().promote(m.number("ID")))
                .thenApply(known -> all("MemberPromoteResponse", known, 0));
    }

    /** A member has one URL here. */
    private static String url(Message m) {
        List<String> urls = m.list("peerURLs", String.class);
        if (urls.size() != 1) {
            throw new CallRefused(urls.isEmpty() ? Status.BAD_URLS : Status.ONE_URL);
        }
        return urls.get(0);
    }

    /** What members said of themselves, read when a change has come into effect. */
    private CompletableFuture<Map<Bytes, Bytes>> current(Call call, CompletableFuture<StoreGroup.Change> change) {
        return change.thenCompose(outcome -> {
            require(outcome);
            return backend.readCurrent(call, ClusterCalls::notes);
        });
    }

    /** @throws CallRefused when a change was not made */
    private static void require(StoreGroup.Change outcome) {
        Status status = switch (outcome) {
            case DONE -> Status.OK;
            case UNKNOWN_MEMBER -> Status.MEMBER_NOT_FOUND;
            case KNOWN_URL -> Status.PEER_URL_EXISTS;
            case TOO_FEW -> Status.TOO_FEW_STARTED;
            case NOT_A_LEARNER -> Status.NOT_A_LEARNER;
            case LEARNER_BEHIND -> Status.LEARNER_BEHIND;
            case NOT_POSSIBLE -> Status.NOT_SUPPORTED;
            case BUSY -> Status.TOO_MANY_REQUESTS;
            case NO_LEADER -> Status.NO_LEADER;
            case UNKNOWN -> Status.TIMED_OUT;
        };
        if (outcome != StoreGroup.Change.DONE) {
            throw new CallRefused(status);
        }
    }

    private static Map<Bytes, Bytes> notes(Store store) {
        return store.notes(Bytes.of(NOTE));
    }

    private Message member(StoreGroup.Member member, Map<Bytes, Bytes> known) {
        String[] note = known.getOrDefault(noteName(member.id()), Bytes.of(member.fallback())).utf8().split("\n", 2);
        Message message = backend.fresh("Member").set("ID", member.id()).set("name", note[0])
                .add("peerURLs", member.peerUrl()).set("isLearner", member.learner());
        if (note.length > 1) {
            Arrays.stream(note[1].split(",")).filter(url -> !url.isEmpty()).forEach(url -> message.add("clientURLs", url));
        }
        return message;
    }
}
