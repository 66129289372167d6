package io.matriarch.simulation;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * A default method lets a port grow without its simulated implementation, and the simulation then silently skips what
 * the product does there. So each one that is inherited needs a reason.
 */
class SimulatedPortsTest {

    private static final String ONE_STORE = "no address leads to another store, and the loop does not ask";
    private static final String NO_STANDBY_SLOTS = "simulated servers have no synchronized_standby_slots";
    private static final Map<String, String> REASONS = Map.ofEntries(
            entry("OperatorStore.foreignAnswers()", ONE_STORE),
            entry("OperatorStore.identity()", ONE_STORE),
            entry("OperatorStore.lastFailure(HostPort)", "only a command's error message asks"),
            entry("OperatorStore.origin()", "only the metrics ask"),
            entry("OperatorStore.probedPeer()", "an operator holds no lock"),
            entry("OperatorStore.reachesMajority()", "only an agent with a suspended primary asks"),
            entry("RaftPeer$RangeWatch.seen()", "only the etcd API asks, which is not simulated"),
            entry("SimulatedLocalState.renewal(long)", "the default derives it from methods that are simulated"),
            entry("SimulatedPeers.hasSkippedSince(Tick)", "not modeled: a simulated agent never lacks a thread"),
            entry("SimulatedPeers.probe(MemberName, String)", "the default is call(), and no attempt stays open here"),
            entry("SimulatedPeers.slack(MemberName)",
                    "not modeled: a standby whose answers are often late gets no more time than any other"),
            entry("SimulatedPostgres.guardSight(Duration)", "the status has the guard's state of the same instant;"
                    + " not modeled: the deadline that the guard has acknowledged to an earlier agent"),
            entry("SimulatedPostgres.progress()", "not modeled: simulated operations report no progress"),
            entry("SimulatedPostgres.setStandbyNames(String, List)", NO_STANDBY_SLOTS),
            entry("SimulatedPostgres.setStandbySlots(List)", NO_STANDBY_SLOTS),
            entry("SimulatedPostgres.takeDrained()", "the result of a drain only goes into the journal"),
            entry("SimulatedPostgres.unblockReplay()",
                    "a simulated replay stops for a given time, as if ending the sessions did not help"),
            entry("SimulatedSettings.read(Runnable)", "simulated settings have no files that could hang"),
            entry("SimulatedStore.foreignAnswers()", ONE_STORE),
            entry("SimulatedStore.identity()", ONE_STORE),
            entry("SimulatedStore.lastFailure(HostPort)", "only a command's error message asks"),
            entry("SimulatedStore.origin()", "only the metrics ask"),
            entry("SimulatedStore.reachesMajority()",
                    "not modeled: a suspension always has the shorter limit, as without a connected majority"));

    @Test
    void everyInheritedDefaultMethodHasAReason() throws Exception {
        Set<String> unexplained = inheritedInPackage();
        unexplained.removeAll(REASONS.keySet());
        assertEquals(Set.of(), unexplained, "implement these methods, or add to REASONS why the default is right");
    }

    @Test
    void noReasonIsOutdated() throws Exception {
        Set<String> outdated = new TreeSet<>(REASONS.keySet());
        outdated.removeAll(inheritedInPackage());
        assertEquals(Set.of(), outdated);
    }

    private static Set<String> inheritedInPackage() throws IOException, URISyntaxException, ClassNotFoundException {
        Class<?> self = SimulatedPortsTest.class;
        Path directory = Path.of(self.getResource(self.getSimpleName() + ".class").toURI()).getParent();
        Set<String> inherited = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.class")) {
            for (Path file : files) {
                String name = file.getFileName().toString().replace(".class", "");
                Class<?> type = Class.forName(self.getPackageName() + "." + name, false, self.getClassLoader());
                for (Method method : type.getMethods()) {
                    if (isProductDefault(method) && !isInheritedFromSuperclass(type, method)) {
                        inherited.add(name + "." + signature(method));
                    }
                }
            }
        }
        return inherited;
    }

    private static boolean isProductDefault(Method method) {
        Class<?> port = method.getDeclaringClass();
        CodeSource tests = SimulatedPortsTest.class.getProtectionDomain().getCodeSource();
        return method.isDefault() && port.getName().startsWith("io.matriarch.")
                && !tests.equals(port.getProtectionDomain().getCodeSource());
    }

    /** The reason is stated once, for the superclass. */
    private static boolean isInheritedFromSuperclass(Class<?> type, Method method) {
        Class<?> parent = type.getSuperclass();
        return parent != null && parent.getPackageName().equals(type.getPackageName())
                && method.getDeclaringClass().isAssignableFrom(parent);
    }

    private static String signature(Method method) {
        return Arrays.stream(method.getParameterTypes()).map(Class::getSimpleName)
                .collect(Collectors.joining(", ", method.getName() + "(", ")"));
    }
}
