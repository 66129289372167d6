package io.matriarch.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The section {@code postgresql}.
 *
 * @param listenAddresses the comma list before the port of {@code listen}, as PostgreSQL's {@code listen_addresses}
 * @param listenPort      the port of {@code listen}
 * @param connectAddress  what other members and clients are told
 * @param parameters      local server parameters, values in their text form
 * @param pgHba           lines that replace {@code pg_hba.conf}; empty means: leave the file alone
 * @param recoveryConf    further recovery settings of a replica
 * @param tools           how PostgreSQL's own programs are called
 * @param hooks           commands of the user to be run when something happens
 * @param replicaMethods  how a member without data gets a copy
 * @param customConf      the user's own server configuration, included in place of {@code postgresql.base.conf}; relative to
 *                        {@code configDir}
 * @param configBaseName  what the server's main configuration file is called before {@code .conf}; empty for the usual name
 * @param access          how servers are reached
 * @param variants        settings that count in one role alone
 * @param backup          the section {@code backup}, which stands next to this one
 */
public record PostgresqlConfig(String listenAddresses, int listenPort, HostPort connectAddress,
                               Optional<HostPort> proxyAddress, Path dataDir, Path configDir, Optional<Path> pgpass,
                               Authentication authentication, Map<String, String> parameters, List<String> pgHba,
                               List<String> pgIdent, Map<String, String> recoveryConf, ToolSettings tools,
                               boolean removeDataDirectoryOnRewindFailure,
                               boolean removeDataDirectoryOnDivergedTimelines, ServerHooks hooks,
                               ReplicaMethods replicaMethods, Optional<Path> customConf,
                               Optional<String> configBaseName, ServerAccess access, RoleVariants variants, BackupAccess backup,
                               PrivateSettings privateSettings) {

    public PostgresqlConfig {
        parameters = Map.copyOf(parameters);
        pgHba = List.copyOf(pgHba);
        pgIdent = List.copyOf(pgIdent);
        recoveryConf = Map.copyOf(recoveryConf);
    }

    /** Without private settings. */
    public PostgresqlConfig(String listenAddresses, int listenPort, HostPort connectAddress, Optional<HostPort> proxyAddress, Path dataDir, Path configDir,
                            Optional<Path> pgpass, Authentication authentication, Map<String, String> parameters, List<String> pgHba, List<String> pgIdent,
                            Map<String, String> recoveryConf, ToolSettings tools, boolean removeDataDirectoryOnRewindFailure,
                            boolean removeDataDirectoryOnDivergedTimelines, ServerHooks hooks, ReplicaMethods replicaMethods, Optional<Path> customConf,
                            Optional<String> configBaseName, ServerAccess access, RoleVariants variants, BackupAccess backup) {
        this(listenAddresses, listenPort, connectAddress, proxyAddress, dataDir, configDir, pgpass, authentication, parameters, pgHba, pgIdent,
            recoveryConf, tools, removeDataDirectoryOnRewindFailure, removeDataDirectoryOnDivergedTimelines, hooks, replicaMethods, customConf,
            configBaseName, access, variants, backup, PrivateSettings.NONE);
    }

    /** Without a section {@code backup}. */
    public PostgresqlConfig(String listenAddresses, int listenPort, HostPort connectAddress, Optional<HostPort> proxyAddress, Path dataDir, Path configDir,
                            Optional<Path> pgpass, Authentication authentication, Map<String, String> parameters, List<String> pgHba, List<String> pgIdent,
                            Map<String, String> recoveryConf, ToolSettings tools, boolean removeDataDirectoryOnRewindFailure,
                            boolean removeDataDirectoryOnDivergedTimelines, ServerHooks hooks, ReplicaMethods replicaMethods, Optional<Path> customConf,
                            Optional<String> configBaseName, ServerAccess access, RoleVariants variants) {
        this(listenAddresses, listenPort, connectAddress, proxyAddress, dataDir, configDir, pgpass, authentication, parameters, pgHba, pgIdent,
            recoveryConf, tools, removeDataDirectoryOnRewindFailure, removeDataDirectoryOnDivergedTimelines, hooks, replicaMethods, customConf,
            configBaseName, access, variants, BackupAccess.NONE);
    }

    /** With the usual configuration directory and none of the rarer settings. */
    public PostgresqlConfig(String listenAddresses, int listenPort, HostPort connectAddress, Path dataDir, Optional<Path> pgpass,
                            Authentication authentication, Map<String, String> parameters, List<String> pgHba, ToolSettings tools) {
        this(listenAddresses, listenPort, connectAddress, Optional.empty(), dataDir, dataDir, pgpass, authentication, parameters,
                pgHba, List.of(), Map.of(), tools, false, false, ServerHooks.NONE, ReplicaMethods.NONE, Optional.empty(), Optional.empty(), ServerAccess.USUAL, RoleVariants.NONE);
    }

    /** The same with other commands of the user. */
    public PostgresqlConfig with(ServerHooks otherHooks, ReplicaMethods otherMethods) {
        return new PostgresqlConfig(listenAddresses, listenPort, connectAddress, proxyAddress, dataDir, configDir, pgpass,
            authentication, parameters, pgHba, pgIdent, recoveryConf, tools, removeDataDirectoryOnRewindFailure,
            removeDataDirectoryOnDivergedTimelines, otherHooks, otherMethods, customConf, configBaseName, access, variants, backup,
            privateSettings);
    }

    /** Short, because settings of the server may hold passwords. */
    @Override
    public String toString() {
        return "PostgresqlConfig[dataDir=" + dataDir + ", connectAddress=" + connectAddress + "]";
    }

    /** The logins of the agent and of the replicas; {@code rewind} falls back to the superuser. */
    public record Authentication(Credentials superuser, Credentials replication, Optional<Credentials> rewind) {
    }
}
