package io.matriarch.agent;

import io.matriarch.config.ConfigException;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.LoadedRouter;
import io.matriarch.tools.Signals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code matriarch router CONFIG}: the router alone, as on the host of an application. */
@Command(name = "router", description = "Route connections to the primary, in the foreground.", sortOptions = false,
        footer = "%nExample: ${COMMAND-FULL-NAME} /etc/matriarch/router.yml")
final class RouterCommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "CONFIG", description = "YAML file with a router section, or a directory.")
    Path config;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help and exit.")
    boolean help;

    @Override
    public Integer call() throws InterruptedException {
        try {
            LoadedRouter loaded = load();
            AgentLog.begin(loaded.log());
            LivingConfig<LoadedRouter> living =
                    new LivingConfig<>(LivingConfig.warned(loaded, loaded.warnings()), () -> {
                LoadedRouter again = load();
                return LivingConfig.warned(again, again.warnings());
            }, LoadedRouter::log);
            Routing routing = start(loaded);
            FullCollections.start(() -> false); // a router measures no delays
            Signals.onHangup(() -> {
                living.reload();
                routing.reconfigure(living.current().router());
            });
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                routing.retire();
                Runtime.getRuntime().halt(AgentLog.end(0));
            }, "shutdown"));
        } catch (ConfigException e) {
            System.err.println(e.getMessage());
            return 1;
        } catch (StartupException e) {
            LoggerFactory.getLogger(RouterCommand.class).error(e.getMessage());
            return AgentLog.end(1);
        }
        new CountDownLatch(1).await(); // until a signal ends the process
        return 0;
    }

    private LoadedRouter load() throws ConfigException {
        return ConfigLoader.loadRouter(Optional.ofNullable(config), System.getenv(), true);
    }

    /** The router of a process without an agent. */
    static Routing start(LoadedRouter loaded) throws StartupException {
        Routing routing = new Routing(MemberTls.of(loaded.ctl()), Optional::empty);
        try {
            routing.configure(loaded.router());
            return routing;
        } catch (IOException e) {
            throw new StartupException(e.getMessage(), e);
        }
    }
}
