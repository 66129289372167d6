package io.matriarch.architecture;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Lets the tests run without properties, as from an IDE: integration tests get the installation of the last build as
 * {@code matriarch.home}. Unit tests need no installation, and get none.
 */
public final class Checkout implements TestExecutionListener, BeforeAllCallback {

    private static final String HOME = "matriarch.home";
    private static final Path BUILT = Path.of("packaging/target/matriarch").toAbsolutePath();

    /** Runs before any test class is initialized. */
    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        long integrationTests = plan.countTestIdentifiers(
                test -> needsInstallation(RunReport.className(test.getUniqueIdObject())));
        if (integrationTests > 0 && System.getProperty(HOME) == null) {
            System.setProperty(HOME, BUILT.toString());
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (!Files.exists(Path.of("src/test/selections"))) {
            throw new IllegalStateException("The working directory is " + Path.of("").toAbsolutePath()
                    + ", but the tests read files of the repository. Set it to the repository's top directory.");
        }
        boolean usesInstallation = needsInstallation(context.getRequiredTestClass().getName());
        Path home = Path.of(System.getProperty(HOME, BUILT.toString()));
        if (usesInstallation && !Files.isDirectory(home.resolve("lib"))) {
            throw new IllegalStateException(home + " is no installation. Build it with: mvn -q -DskipTests package");
        }
    }

    private static boolean needsInstallation(String testClass) {
        return testClass.endsWith("IT") || testClass.endsWith("Benchmark");
    }
}
