package io.matriarch.agent;

import io.matriarch.cluster.GuardKill;
import io.matriarch.cluster.MemberName;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.GuardMode;
import io.matriarch.config.RaftConfig;
import io.matriarch.dcs.Background;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Rule;
import io.matriarch.postgres.GuardSetup;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.Postgres;
import io.matriarch.postgres.PostgresSetupException;
import io.matriarch.postgres.UnusablePostgres;
import io.matriarch.raft.RatisPeer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The PostgreSQL of an agent. Where it cannot be used at the start the agent ends, with one exception: an agent whose peer has a
 * vote in a group that exists goes on without it, or two such members would take the majority from a healthy primary. It looks
 * every ten seconds whether PostgreSQL can be used by now. Threads: any.
 */
final class MemberPostgres implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MemberPostgres.class);
    private static final long LOOK_SECONDS = 10;

    private final boolean votes;
    /** The server is opened before there is a journal. */
    private final CompletableFuture<Consumer<GuardKill>> kills = new CompletableFuture<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Postgres port = (Postgres) Proxy.newProxyInstance(Postgres.class.getClassLoader(), new Class<?>[] {Postgres.class},
            (proxy, method, arguments) -> call(method, arguments));
    private final Thread looking = new Thread(this::awaitUsable, "postgres-check");
    private volatile AgentConfig config;
    private volatile Postgres current;
    /** Why PostgreSQL cannot be used; null while it can. */
    private volatile PostgresSetupException problem;

    private MemberPostgres(AgentConfig config) {
        this.config = config;
        this.votes = config.raft().filter(raft -> raft.selfAddr().isPresent()).map(RaftConfig::dataDir).filter(dir -> !RatisPeer.isFresh(dir)).isPresent();
    }

    /** @throws PostgresSetupException when it cannot be used, and the agent has no vote to keep */
    static MemberPostgres open(AgentConfig config) {
        MemberPostgres postgres = new MemberPostgres(config);
        try {
            postgres.current = postgres.usable(server -> { });
        } catch (PostgresSetupException e) {
            postgres.doWithout(e);
        }
        return postgres;
    }

    /** @param preparation throws when the server cannot be used yet */
    private LocalPostgres usable(Consumer<LocalPostgres> preparation) {
        AgentConfig now = config;
        LocalPostgres opened = LocalPostgres.open(now.postgresql(), now.bootstrap(), now.scope(), new MemberName(now.name()), now.bootstrap().dcs(),
                guarding(now));
        try {
            opened.obstacle(true).ifPresent(why -> {
                throw new PostgresSetupException("PostgreSQL could not be run", ": " + why);
            });
            preparation.accept(opened);
            return opened;
        } catch (PostgresSetupException e) {
            opened.close();
            throw e;
        }
    }

    private GuardSetup guarding(AgentConfig config) {
        Optional<Path> home = Optional.ofNullable(System.getProperty("matriarch.home")).map(h -> Path.of(h, "guard"));
        return new GuardSetup(config.guard() == GuardMode.OFF ? Optional.empty() : home, config.watchdog(),
                kill -> Background.run(LOG, "record a kill by the guard", kills.thenAccept(listener -> listener.accept(kill))));
    }

    /** Root is refused in any case: its peer would leave files that the right user cannot use. */
    private void doWithout(PostgresSetupException why) {
        if (!votes || LocalPostgres.rootComplaint().isPresent()) {
            throw why;
        }
        problem = why;
        current = new UnusablePostgres();
        LOG.error("{}. The agent keeps running without PostgreSQL because its Raft vote may be needed, and checks again every {} s", why.getMessage(),
                LOOK_SECONDS);
        looking.setDaemon(true);
        looking.start();
    }

    private void awaitUsable() {
        try {
            while (problem != null) {
                TimeUnit.SECONDS.sleep(LOOK_SECONDS);
                lookAgain();
            }
        } catch (InterruptedException e) {
            LOG.debug("the agent stops without PostgreSQL");
        }
    }

    private void lookAgain() {
        try {
            LocalPostgres opened = usable(LocalPostgres::clearRuins);
            listeners.forEach(opened::onExit);
            current = opened;
            problem = null;
            LOG.info("PostgreSQL can be used again");
            listeners.forEach(Runnable::run);
        } catch (PostgresSetupException e) {
            if (!e.summary().equals(problem.summary())) {
                LOG.error(e.getMessage());
            }
            problem = e;
        } catch (RuntimeException e) {
            LOG.error("Unexpected exception raised, please report it as a BUG", e);
        }
    }

    /** Sets the listener of {@link GuardSetup#kills}, and reports the kills that are already known. */
    void onGuardKill(Consumer<GuardKill> listener) {
        kills.complete(listener);
    }

    /** Leads to the server, or to what stands for it. */
    Postgres port() {
        return port;
    }

    /** The server; empty while it cannot be used. */
    Optional<LocalPostgres> server() {
        return current instanceof LocalPostgres local ? Optional.of(local) : Optional.empty();
    }

    private Object call(Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("onExit")) {
            listeners.add((Runnable) arguments[0]);
        }
        try {
            return method.invoke(current, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** Returns why PostgreSQL cannot be used. The text may quote a file or the output of a program. */
    Optional<String> problem() {
        return Optional.ofNullable(problem).map(PostgresSetupException::getMessage);
    }

    /** Gives a decision about unusable data the summary of the fault as its reason, which clients without credentials can read. */
    Decision explained(Decision decision) {
        PostgresSetupException known = problem;
        return known == null || decision.rule() != Rule.DATA_UNREADABLE ? decision
                : new Decision(decision.rule(), known.summary() + "; matriarch explain has the details", decision.effects(), decision.memory(),
                        decision.next(), decision.notes());
    }

    /**
     * As {@link LocalPostgres#clearRuins}.
     *
     * @throws PostgresSetupException when that cannot be done, and the agent has no vote to keep
     */
    void clearRuins() {
        Optional<LocalPostgres> server = server();
        try {
            server.ifPresent(LocalPostgres::clearRuins);
        } catch (PostgresSetupException e) {
            doWithout(e);
            server.get().close();
        }
    }

    /** Takes over the agent's configuration after it was read anew. */
    void reconfigure(AgentConfig read) {
        config = read;
        server().ifPresent(local -> local.reconfigure(read.postgresql()));
    }

    @Override
    public void close() {
        looking.interrupt();
        current.close();
    }
}
