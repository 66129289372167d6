package io.matriarch.tools;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigException;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.CtlConfig;
import io.matriarch.config.WitnessConfig;
import io.matriarch.tools.setup.NodeCheck;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code setup --check}: what stands in the way of a node. */
final class SetupCheck {

    private static final Path OF_WITNESS = Path.of("/etc/matriarch/witness.yml");

    private final Terminal terminal;
    private final Map<String, String> environment;

    SetupCheck(CtlContext context) {
        this.terminal = context.terminal();
        this.environment = context.environment();
    }

    /** The exit code: 0 when nothing was found. */
    int run(Optional<Path> configuration) {
        Path file = configuration.or(() -> Optional.of(OF_WITNESS).filter(Files::isReadable)).orElseThrow(() -> new CtlError(
                "/etc/matriarch/matriarch.yml does not exist or is not readable. Run this command as root on a configured node, or name the file"
                + " with -c"));
        boolean witness;
        List<String> findings;
        try {
            witness = ConfigLoader.loadClient(Optional.of(file), environment).config().scope().isEmpty();
            findings = witness ? witness(file) : agent(file);
        } catch (ConfigException e) {
            throw new CtlError(e.getMessage());
        }
        findings.forEach(terminal::line);
        if (findings.isEmpty()) {
            terminal.line("No problems found. If the agent is not running yet, run: systemctl enable --now "
                    + (witness ? "matriarch-witness" : "matriarch"));
        }
        return findings.isEmpty() ? 0 : 1;
    }

    private List<String> witness(Path file) throws ConfigException {
        WitnessConfig config = ConfigLoader.loadWitness(Optional.of(file), environment).config();
        return new NodeCheck(new LocalMachine(new CtlConfig(Optional.empty(), false), false)).witness(config.raft());
    }

    private List<String> agent(Path file) throws ConfigException {
        AgentConfig config = ConfigLoader.load(Optional.of(file), environment).config();
        return new NodeCheck(new LocalMachine(config.ctl(), config.restapi().tls().isPresent())).agent(config, file);
    }
}
