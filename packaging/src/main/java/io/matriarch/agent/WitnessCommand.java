package io.matriarch.agent;

import io.matriarch.config.ConfigException;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.LoadedRouter;
import io.matriarch.config.LoadedWitness;
import io.matriarch.config.LogConfig;
import io.matriarch.raft.PeerOptions;
import io.matriarch.raft.RaftStartException;
import io.matriarch.raft.RatisPeer;
import io.matriarch.tools.Signals;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code matriarch witness CONFIG}: a voter of the consensus group without PostgreSQL. */
@Command(name = "witness", description = "Run a Raft voter without PostgreSQL in the foreground.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} /etc/matriarch/witness.yml")
final class WitnessCommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "CONFIG", description = "YAML file with a raft section, or a directory.")
    private Path config;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help and exit.")
    private boolean help;

    @Override
    public Integer call() {
        LoadedWitness loaded;
        LoadedRouter router;
        try {
            loaded = ConfigLoader.loadWitness(Optional.ofNullable(config), System.getenv());
            router = ConfigLoader.loadRouter(Optional.ofNullable(config), System.getenv(), false);
        } catch (ConfigException e) {
            System.err.println(e.getMessage());
            return 1;
        }
        Logger log = LoggerFactory.getLogger(WitnessCommand.class);
        try {
            AgentLog.begin(loaded.config().log());
            Stream.concat(loaded.warnings().stream(), router.warnings().stream()).distinct().forEach(log::warn);
            // the other sections count from the next start on
            LivingConfig<LogConfig> living = new LivingConfig<>(loaded.config().log(), () -> {
                LoadedWitness again = ConfigLoader.loadWitness(Optional.ofNullable(config), System.getenv());
                LivingConfig.noteCredentials(again.settings(), System.getenv());
                return LivingConfig.warned(again.config().log(), again.warnings());
            }, Function.identity());
            Signals.onHangup(living::reload);
            FileModes.requireSecret(Optional.of(loaded.config().raft()), loaded.config().etcdAdapter());
            Optional<Routing> routing = router.router().isPresent() ? Optional.of(RouterCommand.start(router)) : Optional.empty();
            RatisPeer peer = RatisPeer.start(loaded.config().raft(), PeerOptions.standard());
            FullCollections.start(peer::isDelayed);
            AbsenceLog.begin(peer);
            Optional<EtcdDoor> adapter = EtcdDoor.open(loaded.config().etcdAdapter(), loaded.config().raft(), peer,
                    "witness-" + loaded.config().raft().selfAddr().orElseThrow());
            AtomicInteger code = new AtomicInteger();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                QuietEnd.begin();
                routing.ifPresent(Routing::retire);
                adapter.ifPresent(EtcdDoor::close);
                peer.close();
                Runtime.getRuntime().halt(AgentLog.end(code.get()));
            }, "shutdown"));
            log.info("Witness of group {} listening for peers", loaded.config().raft().group());
            // a witness that is out of its group has no purpose; one that a new start cures is started by its supervisor
            code.set(peer.ended().join().curedByRestart() ? 1 : 0);
            return code.get();
        } catch (RaftStartException | StartupException e) {
            log.error(e.getMessage());
            return AgentLog.end(1);
        }
    }
}
