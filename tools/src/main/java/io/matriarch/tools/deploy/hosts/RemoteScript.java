package io.matriarch.tools.deploy.hosts;

import io.matriarch.tools.setup.ShellWord;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs a script through a login shell, whose profile may print before it, after it, or from the background. The
 * script's output and exit code therefore travel in marked lines, each of them written in one piece. Pure.
 */
final class RemoteScript {

    /** sudo on RHEL omits {@code /usr/local/bin} from the path, and keeps a stricter umask of the user. */
    private static final String WRAPPER = "cd /; umask 022; PATH=$PATH:/usr/local/bin;"
            + " mark() { base64 | while read -r line; do echo \"<matriarch-$1 $line>\"; done; };"
            + " exec 4>&1; { { sh -ec \"$1\" 4>&-; echo $? | mark code >&4; } | mark out >&4; } 2>&1 | mark err";

    private RemoteScript() {
    }

    /** Returns the command line for a login shell. The first failing command ends the script. */
    static String command(String script) {
        return "sh -c " + ShellWord.of(WRAPPER) + " sh " + ShellWord.of(script);
    }

    /** Returns the script's own result from the output of {@link #command}; empty if the script has not finished. */
    static Optional<ShellHosts.Result> result(String output) {
        String code = stream("code", output).strip();
        if (!code.matches("\\d{1,3}")) {
            return Optional.empty();
        }
        return Optional.of(new ShellHosts.Result(Integer.parseInt(code), stream("out", output), stream("err", output)));
    }

    private static String stream(String name, String output) {
        Matcher lines = Pattern.compile("<matriarch-" + name + " ([A-Za-z0-9+/=]+)>").matcher(output);
        String encoded = lines.results().map(line -> line.group(1)).collect(Collectors.joining());
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }
}
