package io.matriarch.beside;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.drill.LocalAgent;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Does what a step says; {@code -Dmatriarch.beside.talk=true} prints what the programs answer. A command of the product may be refused; all others have to succeed. */
final class Steps {

    private static final long PATIENCE_SECONDS = 90;
    private static final String RELOAD = "on_reload replica";
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    private final Site site;
    private final Picture picture;
    private final boolean blindToReplicas;
    private final List<String> refused = new ArrayList<>();

    Steps(Site site, Picture picture, boolean blindToReplicas) {
        this.site = site;
        this.picture = picture;
        this.blindToReplicas = blindToReplicas;
    }

    /** The commands that were refused, as they were written. */
    List<String> refused() {
        return List.copyOf(refused);
    }

    void run(String step) throws Exception {
        List<String> words = words(picture.typed(step));
        List<String> rest = words.subList(Math.min(2, words.size()), words.size());
        switch (words.get(0)) {
            case "patronictl", "matriarch" -> {
                int answers = words.indexOf("<<<");
                List<String> command = words.subList(1, answers < 0 ? words.size() : answers);
                if (ask(words.get(0), command, answers < 0 ? "" : words.get(answers + 1).replace(", ", "\n") + "\n") != 0) {
                    refused.add("refused: " + step);
                }
            }
            case "psql" -> psql(member(step), String.join(" ", rest));
            case "pg_ctl" -> pgCtl(member(step), rest);
            case "await" -> {
                boolean gone = words.get(1).equals("gone");
                Pattern sign = Pattern.compile(step.substring((gone ? "await gone " : "await ").length()));
                site.await(step, () -> picture.lines(blindToReplicas).stream().anyMatch(line -> sign.matcher(line).find()) != gone);
            }
            case "answers" -> site.await(step, () -> member(step).rest().get("/patroni").isPresent());
            case "reloads" -> reloads(step, member(step));
            case "store" -> site.store(words.get(1).equals("away"), List.of(picture.member("b"), picture.member("c")));
            case "off" -> member(step).killNode();
            case "start" -> member(step).start();
            case "stop" -> {
                member(step).terminate();
                assertTrue(member(step).awaitExit(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS)), step + ": the agent does not end");
            }
            case "kill" -> kill(words.get(1), member(step), words.get(words.size() - 1));
            case "file" -> Files.writeString(member(step).site().configFile(), String.join(" ", rest) + "\n", StandardOpenOption.APPEND);
            case "rm" -> command(Map.of(), List.of("rm", "-r", member(step).site().dataDir().toString()));
            default -> throw new IllegalArgumentException("no such step: " + step);
        }
    }

    private static List<String> words(String step) {
        List<String> words = new ArrayList<>();
        Matcher m = WORD.matcher(step);
        while (m.find()) {
            words.add(m.group(1) == null ? m.group(2) : m.group(1));
        }
        return words;
    }

    private LocalAgent member(String step) {
        return picture.member(String.valueOf(step.charAt(step.indexOf('$') + 1)));
    }

    /**
     * A replica that starts before any member holds the leader lock gets its source by a reload; one that starts later needs none.
     * This step requires {@code on_reload} if the server reports a reload, and removes it from the callbacks that are compared.
     */
    private void reloads(String step, LocalAgent agent) throws IOException {
        if (agent.sql().ask("select pg_conf_load_time() > pg_postmaster_start_time()").orElseThrow().contains("t")) {
            site.await(step, () -> Picture.callbacks(agent).contains(RELOAD));
            List<String> others = new ArrayList<>(Picture.callbacks(agent));
            others.remove(RELOAD);
            Files.write(Product.callbacks(agent), others);
        }
    }

    private static void kill(String signal, LocalAgent agent, String what) throws Exception {
        long pid = what.equals("postmaster") ? agent.postmaster().orElseThrow() : agent.pid();
        command(Map.of(), List.of("kill", signal, String.valueOf(pid)));
        if (signal.equals("-9") && !what.equals("postmaster")) {
            assertTrue(agent.awaitExit(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS)), "the agent does not end");
        }
    }

    private int ask(String program, List<String> words, String answers) throws Exception {
        // a removal is applied by the agent of the node on which it ran, and the sequence starts that of a first
        LocalAgent node = words.get(0).equals("remove") ? picture.member("a") : site.cluster().agent(0);
        List<String> command = new ArrayList<>(List.of(site.product().program(program).toString(), "-c", node.site().configFile().toString()));
        command.addAll(words);
        return code(Map.of("LC_ALL", "C.UTF-8", "COLUMNS", "200"), command, answers);
    }

    private void psql(LocalAgent agent, String sql) throws Exception {
        command(Map.of("PGPASSFILE", site.cluster().passwordFile().toString()), List.of("psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-h",
                agent.site().host(), "-p", String.valueOf(agent.site().postgresPort()), "-U", "postgres", "-c", sql));
    }

    private void pgCtl(LocalAgent agent, List<String> words) throws Exception {
        List<String> command = new ArrayList<>(site.account().prefix());
        command.addAll(List.of(site.binDir().resolve("pg_ctl").toString(), "-s", "-D", agent.site().dataDir().toString()));
        command.addAll(words);
        command(Map.of(), command);
    }

    static void command(Map<String, String> environment, List<String> command) throws Exception {
        assertEquals(0, code(environment, command, ""), () -> String.join(" ", command));
    }

    private static int code(Map<String, String> environment, List<String> command, String input) throws IOException, InterruptedException {
        Path said = Files.createTempFile("beside", ".txt");
        try {
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(said.toFile());
            builder.environment().keySet().removeIf(k -> k.startsWith("PATRONI") || k.startsWith("PG") || k.startsWith("MATRIARCH_"));
            builder.environment().putAll(environment);
            Process process = builder.start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            }
            assertTrue(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS), () -> String.join(" ", command) + " does not end");
            if (Site.TALKS) {
                System.out.println("    $ " + String.join(" ", command) + "\n" + Files.readString(said, StandardCharsets.UTF_8).indent(6) + "      = " + process.exitValue());
            }
            return process.exitValue();
        } finally {
            Files.delete(said);
        }
    }
}
