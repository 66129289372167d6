package io.matriarch.tools.deploy.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.tools.deploy.hosts.ShellHosts.Result;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A script's result is the same after any login profile. */
class RemoteScriptIT {

    private static Optional<Result> run(String profile, String script, String input) {
        return RemoteScript.result(ShellHosts.local(profile + "\n" + RemoteScript.command(script), input));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "printf 'motd: hello'; echo warning >&2", "trap 'echo bye' EXIT", "exec 2>&1; set -x",
        "while :; do printf tick; sleep 0.001; done & trap 'kill $!' EXIT"})
    void aProfileAddsNothing(String profile) {
        String file = "name: 'März'\r\n<matriarch-code MAo=>\n".repeat(3000) + "no newline";
        assertEquals(Optional.of(new Result(0, file, "")), run(profile, "cat", file));
        assertEquals(Optional.of(new Result(1, "", "it's wrong\n")),
                run(profile, "echo \"it's wrong\" >&2\nfalse\necho continued", ""));
    }

    @Test
    void aLoginThatRunsNothingIsNoSuccess() {
        assertEquals(Optional.empty(), run("echo 'Please log in as admin'; exit 0", "true", ""));
    }
}
