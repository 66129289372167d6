package io.matriarch.postgres;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Tick;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A member in a process and a mount namespace of its own, as in another container: it sees other files under the same path. */
final class MemberElsewhere implements AutoCloseable {

    private static final long FOREVER = TimeUnit.HOURS.toNanos(1);

    private final Process process;
    private final BufferedReader answers;
    private final Writer orders;

    /**
     * @param there what lies at {@code path} for that member
     * @param home  the directory above its data directory, as it sees it
     */
    MemberElsewhere(Path there, Path path, Path home) throws IOException {
        List<String> words = new ArrayList<>(List.of("unshare", "--mount", "/bin/sh", "-c", "mount --bind \"$0\" \"$1\" && shift && exec \"$@\"",
                there.toString(), path.toString(), Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.io.tmpdir=" + there, "-cp", // it may be halted, and then cleans up nothing
                System.getProperty("java.class.path") + File.pathSeparator + System.getProperty("surefire.test.class.path", ""),
                MemberElsewhere.class.getName(), home.toString()));
        process = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        answers = process.inputReader(StandardCharsets.UTF_8);
        orders = process.outputWriter(StandardCharsets.UTF_8);
    }

    /** Has it do one of the orders of {@link #main}; gives its answer. */
    String tell(String order) throws IOException {
        orders.write(order + "\n");
        orders.flush();
        return answers.readLine();
    }

    @Override
    public void close() throws Exception {
        orders.close();
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
    }

    /**
     * Runs the member until its input ends.
     *
     * @param home what holds the data directory and the programs of the guard
     */
    public static void main(String[] home) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err); // the log
        Path parent = Path.of(home[0]);
        try (TestMember member = Files.isDirectory(parent.resolve("a")) ? TestMember.again("a", parent) : TestMember.of("a", parent)) {
            BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String order = orders.readLine(); order != null; order = orders.readLine()) {
                answers.println(obey(member, order));
            }
        }
    }

    /** Without a proof of the lock, the guard would kill the server after a few seconds. */
    static boolean armForever(TestMember member, long epoch) {
        LeaderLock lock = new LeaderLock(new MemberName("a"), new LeaseId(epoch), new Revision(epoch));
        member.postgres.feed(lock, new Tick(TimeUnit.MILLISECONDS.toNanos(Uptime.millis()) + FOREVER));
        return member.postgres.arm(lock.lease(), lock.epoch());
    }

    private static String obey(TestMember member, String order) throws IOException {
        switch (order) {
            case "found" -> member.mustRun(new Operation.Bootstrap());
            case "arm" -> {
                return "armed " + armForever(member, 5);
            }
            case "start" -> member.mustRun(new Operation.StartPrimary(Duration.ofSeconds(30)));
            case "leave" -> Runtime.getRuntime().halt(0); // as an agent that is killed: its server goes on
            case "fence" -> member.postgres.fence(Duration.ofSeconds(10));
            default -> throw new IllegalArgumentException(order);
        }
        return order + " " + (member.look().alive() ? member.postmasterPid() : 0);
    }
}
