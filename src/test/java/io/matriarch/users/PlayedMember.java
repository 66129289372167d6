package io.matriarch.users;

import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** One member as processes on this machine. */
public final class PlayedMember {

    private final MemberPlan plan;
    private final ServerAccount account;
    private final Server sql;
    private final Rest rest;
    /** Called when the member is started or resumed. */
    private final Runnable repaired;
    private Process agent;
    private long started;
    private boolean wanted;
    private volatile boolean frozen;

    public PlayedMember(ClusterPlan cluster, MemberPlan plan, ServerAccount account, HttpClient client, Runnable repaired) {
        this.repaired = repaired;
        this.plan = plan;
        this.account = account;
        this.sql = new Server(plan.host, plan.postgresPort, cluster.superuser);
        String scheme = plan.get("restapi", "certfile") == null ? "http://" : "https://";
        String host = plan.host.contains(":") ? "[" + plan.host + "]" : plan.host;
        this.rest = new Rest(client, scheme + host + ":" + plan.restPort, cluster.rest);
    }

    public MemberPlan plan() {
        return plan;
    }

    public String name() {
        return plan.name;
    }

    public Server sql() {
        return sql;
    }

    public Rest rest() {
        return rest;
    }

    /** Writes the configuration file as it is planned now. */
    public void writeConfig() {
        try {
            Files.writeString(plan.configFile(), YamlText.of(plan.config));
            account.own(plan.dir);
            account.give(plan.configFile());
            Files.setPosixFilePermissions(plan.configFile(), PosixFilePermissions.fromString("rw-------"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public synchronized void start() {
        wanted = true;
        repaired.run();
        List<String> command = new ArrayList<>(List.of("setsid"));
        command.addAll(plan.prefix);
        command.addAll(account.prefix());
        command.addAll(List.of(home() + "/bin/matriarch", "agent", plan.seenDir.resolve("matriarch.yml").toString()));
        ProcessBuilder builder = new ProcessBuilder(command).directory(plan.dir.toFile()).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(plan.log().toFile()));
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(k -> k.startsWith("PATRONI_") || k.startsWith("PG") || k.startsWith("MATRIARCH_"));
        environment.put("HOME", plan.dir + "/");
        environment.putAll(plan.environment);
        try {
            agent = builder.start();
            started = System.nanoTime();
            agent.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** systemd starts an agent again that has ended by itself. */
    synchronized void keepUp() {
        if (wanted && !isAlive() && System.nanoTime() - started > TimeUnit.SECONDS.toNanos(1)) {
            start();
        }
    }

    /** The installation that is played. */
    public static String home() {
        return System.getProperty("matriarch.users.home", System.getProperty("matriarch.home"));
    }

    public boolean isAlive() {
        return agent != null && agent.isAlive();
    }

    /** Returns the process of the agent that was started last. */
    public synchronized Process agent() {
        return agent;
    }

    /** SIGTERM, as {@code systemctl stop} sends it. @return whether it ended in time */
    boolean stop() {
        unwanted();
        if (agent != null) {
            agent.toHandle().destroy();
        }
        return awaitEnd(45);
    }

    private synchronized void unwanted() {
        wanted = false;
    }

    boolean awaitEnd(long seconds) {
        try {
            return agent == null || agent.waitFor(seconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** SIGHUP, as {@code systemctl reload} sends it. */
    void reload() {
        Processes.signal("HUP", List.of(agent.pid()));
    }

    /** The agent alone; its PostgreSQL stays. */
    void killAgent() {
        agent.toHandle().destroyForcibly();
        awaitEnd(10);
    }

    /** As a loss of power does. */
    void killAll() {
        unwanted();
        Processes.killAll(plan.dir, plan.dataDir());
        awaitEnd(10);
        sql.close();
    }

    void killPostmaster() {
        Processes.postmaster(plan.dataDir()).ifPresent(Processes::kill);
    }

    void freeze() {
        Processes.signal("STOP", Processes.of(plan.dir, plan.dataDir()));
        Processes.signal("STOP", Processes.of(plan.dir, plan.dataDir()));
        frozen = true;
        sql.close();
    }

    void thaw() {
        Processes.signal("CONT", Processes.of(plan.dir, plan.dataDir()));
        frozen = false;
        repaired.run();
    }

    boolean isFrozen() {
        return frozen;
    }

    /** Differs when the data directory is another one than before. */
    Object dataIdentity() {
        return Processes.inode(plan.dataDir()).orElse("none");
    }

    /** As its tags say now. */
    boolean mayLead() {
        return priority() > 0;
    }

    /** 1 without a tag, as with Patroni; 0 for a member that may not lead. */
    int priority() {
        Object never = plan.get("tags", "nofailover");
        Object priority = plan.get("tags", "failover_priority");
        return Boolean.TRUE.equals(never) || plan.get("tags", "users_cannot_lead") != null ? 0 : priority instanceof Integer number ? number : 1;
    }

    /** What a file of it holds; empty when there is none. */
    String read(Path file) {
        try {
            return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether an agent of it has given up. */
    boolean hasFailed() {
        return read(plan.log()).contains(" CRITICAL: ");
    }

    /** The last sentence of its agent that is about trouble: an error if there is one, else a warning. */
    public String trouble() {
        List<String> lines = read(plan.log()).lines().toList();
        for (String severity : List.of("ERROR", "CRITICAL|WARNING")) {
            List<String> said = lines.stream().filter(line -> line.matches("^\\S+ \\S+ (" + severity + "):.*")).toList();
            if (!said.isEmpty()) {
                return said.get(said.size() - 1);
            }
        }
        return "its log has no word of trouble";
    }
}
