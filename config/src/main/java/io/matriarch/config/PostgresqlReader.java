package io.matriarch.config;

import io.matriarch.config.PostgresqlConfig.Authentication;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the section {@code postgresql}. */
final class PostgresqlReader {

    static final int PORT = 5432;
    private static final String LISTEN = "ADDRESS[,ADDRESS]:PORT with a port from 1 to 65535, for example 0.0.0.0:5432";

    private final Section section;

    private PostgresqlReader(Section section) {
        this.section = section;
    }

    static PostgresqlConfig read(Section section, Section top, Optional<BackupOrigin> origin) {
        return new PostgresqlReader(section).readWith(top, origin);
    }

    private PostgresqlConfig readWith(Section top, Optional<BackupOrigin> origin) {
        Optional<Listen> written = listen();
        Listen listen = written.orElse(new Listen("", PORT));
        HostPort connect = connectAddress(written);
        Optional<HostPort> proxy = section.address("proxy_address", AddressRule.reachable(PORT));
        Path dataDir = section.file("data_dir").orElseGet(() -> {
            if (!section.has("data_dir")) {
                section.missing("data_dir", "the path of the data directory");
            }
            return Path.of("");
        });
        Path configDir = section.file("config_dir").orElse(dataDir);
        Optional<Path> pgpass = section.file("pgpass");
        Authentication logins = authentication();
        withoutEffect();
        return new PostgresqlConfig(listen.addresses, listen.port, connect, proxy, dataDir, configDir, pgpass, logins,
            section.textMap("parameters"), section.lists().lines("pg_hba"), section.lists().lines("pg_ident"), section.textMap("recovery_conf"),
            ToolSettings.read(section, section.child("pg_rewind").isPresent()), section.flag("remove_data_directory_on_rewind_failure", false),
            section.flag("remove_data_directory_on_diverged_timelines", false), hooks(),
            replicaMethods(), section.fileAsWritten("custom_conf"), configBaseName(section), ServerAccess.read(section),
            RoleVariants.read(section), BackupAccess.read(top, origin), PrivateSettings.read(section));
    }

    /** Of either configuration. */
    static Optional<String> configBaseName(Section section) {
        Optional<String> name = section.text("config_base_name");
        if (name.filter(n -> !n.matches("[\\w.-]{1,100}")).isPresent()) {
            section.bad("config_base_name", "the name of the server's configuration file without .conf and without a directory,"
                + " of letters, digits, dots, - and _, for example postgresql");
        }
        return name;
    }

    /** A list of addresses without their brackets, and the one port behind the last of them. */
    private record Listen(String addresses, int port) {

        static Optional<Listen> parse(String text) {
            String last = text.substring(text.lastIndexOf(',') + 1);
            try {
                int port = HostPort.parse(last, PORT).port();
                boolean written = HostPort.parse(last, PORT + 1).port() == port;
                String addresses = (written ? text.substring(0, text.lastIndexOf(':')) : text).replaceAll("[\\[\\]]", "");
                return port > 0 && addresses.matches("[A-Za-z0-9_.:%*,-]*") ? Optional.of(new Listen(addresses, port)) : Optional.empty();
            } catch (IllegalArgumentException e) {
                return Optional.empty();
            }
        }
    }

    private Optional<Listen> listen() {
        Optional<Setting> found = section.find("listen");
        if (found.isEmpty()) {
            section.missing("listen", LISTEN);
            return Optional.empty();
        }
        Optional<Listen> listen = found.filter(Setting.Scalar.class::isInstance)
            .flatMap(s -> Listen.parse(((Setting.Scalar) s).text().replace(" ", "")));
        if (listen.isEmpty()) {
            section.bad("listen", LISTEN);
        } else {
            section.show("listen", ((Setting.Scalar) found.get()).text().trim(), found.get().origin());
        }
        return listen;
    }

    private HostPort connectAddress(Optional<Listen> listen) {
        Optional<HostPort> connect = section.address("connect_address", AddressRule.reachable(PORT));
        if (connect.isPresent() || section.has("connect_address") || listen.isEmpty()) {
            return connect.orElse(new HostPort("", PORT));
        }
        HostPort fallback = new HostPort(listen.get().addresses, listen.get().port);
        if (fallback.isWildcard() || fallback.host().contains(",")) {
            section.missing("connect_address", "HOST:PORT at which the other members and the clients reach this server");
        } else {
            section.show("connect_address", fallback.toString(), Origin.DEFAULT);
        }
        return fallback;
    }

    private static Optional<Credentials> role(Section role) {
        return LoginReader.withAlternate(LoginReader.database(role), role);
    }

    /**
     * The logins. Besides their usual place, the superuser may stand directly under {@code authentication}, and each
     * login directly under {@code postgresql}, as old files have it.
     */
    private Authentication authentication() {
        Section usual = section.child("authentication");
        Optional<Credentials> rewind = role(usual.child("rewind", "REWIND_"))
            .or(() -> LoginReader.database(section.child("pg_rewind")));
        Optional<Credentials> superuser = role(usual.child("superuser", "SUPERUSER_"))
            .or(() -> LoginReader.database(usual)).or(() -> LoginReader.database(section.child("superuser")))
            .or(() -> LoginReader.database(section.child("pg_rewind")));
        Optional<Credentials> replication = role(usual.child("replication", "REPLICATION_"))
            .or(() -> LoginReader.database(section.child("replication")));
        if (superuser.isEmpty()) {
            usual.missing("superuser.username", "the name of the superuser the agent connects as");
        }
        if (replication.isEmpty()) {
            usual.missing("replication.username", "the name of the user that replicas connect as");
        }
        Credentials none = new Credentials("", Optional.empty(), Map.of());
        return new Authentication(superuser.orElse(none), replication.orElse(none), rewind);
    }

    private ServerHooks hooks() {
        Section callbacks = section.child("callbacks", "POSTGRESQL_CALLBACKS_");
        Map<String, String> commands = new LinkedHashMap<>();
        ServerHooks.ACTIONS.forEach(action -> callbacks.text(action).filter(c -> !c.isBlank())
            .ifPresent(command -> commands.put(action, command)));
        return new ServerHooks(commands, section.text("pre_promote"), section.text("before_stop"));
    }

    private ReplicaMethods replicaMethods() {
        String key = section.has("create_replica_methods") || !section.has("create_replica_method") ? "create_replica_methods"
            : "create_replica_method";
        List<String> names = section.lists().texts(key);
        Map<String, CustomMethod> custom = new LinkedHashMap<>();
        names.stream().filter(name -> !name.equals(ReplicaMethods.BASEBACKUP)).forEach(name ->
            custom.put(name, CustomMethod.of(name, section.free(name))));
        return new ReplicaMethods(names, custom);
    }

    private void withoutEffect() {
        section.text("scope");
        section.text("name");
        section.withoutEffect("Citus is not supported in this version", "citus");
        section.withoutEffect("it belongs in the dynamic configuration (bootstrap.dcs.postgresql)", "use_slots");
    }
}
