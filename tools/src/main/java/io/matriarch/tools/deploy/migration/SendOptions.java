package io.matriarch.tools.deploy.migration;

import io.matriarch.config.Internal;
import io.matriarch.tools.cli.UsageError;
import io.matriarch.tools.deploy.hosts.SshLogin;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which {@code migrate} works on the hosts itself. */
@Internal
public final class SendOptions {

    @Option(names = "--send", description = "Do everything on the hosts, over SSH. Run it as root on a member.")
    boolean send;

    @Option(names = "--dir", paramLabel = "DIR",
            description = "With --send: the cluster directory to create. Default: matriarch-cluster")
    Optional<Path> directory = Optional.empty();

    @Option(names = "--raft-port", paramLabel = "PORT",
            description = "With --send: the port of the new Raft group. Default: the first free one from 2380")
    Optional<Integer> raftPort = Optional.empty();

    @Option(names = "--witness", paramLabel = "NAME=ADDRESS",
            description = "With --send: a Raft voter without PostgreSQL, for two members.")
    List<String> witnesses = new ArrayList<>();

    @Option(names = "--without-witness",
            description = "With --send: accept two voters, although the loss of either stops all writes.")
    boolean acceptsTwoVoters;

    @Mixin
    SshLogin login = new SshLogin();

    /** Returns whether {@code --send} is given, and refuses options that are invalid or would have no effect. */
    public boolean sends() {
        boolean needsSend = directory.isPresent() || raftPort.isPresent() || !witnesses.isEmpty() || acceptsTwoVoters;
        if (needsSend && !send) {
            throw new UsageError("--dir, --raft-port, --witness and --without-witness need --send");
        }
        if (raftPort.isPresent() && (raftPort.get() < 1024 || raftPort.get() > 65_535)) {
            throw new UsageError("Invalid value for option '--raft-port': give a port from 1024 to 65535");
        }
        login.validate();
        return send;
    }

    Path directory() {
        return directory.orElse(Path.of("matriarch-cluster")).toAbsolutePath().normalize();
    }
}
