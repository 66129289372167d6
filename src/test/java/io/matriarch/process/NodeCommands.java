package io.matriarch.process;

import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.users.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs commands with the account and the configuration file of an agent, which need not be running. */
final class NodeCommands {

    private final AgentLaunch launch;

    NodeCommands(Path dir) {
        launch = AgentLaunch.find(ServerAccount.choose(), dir, text -> { });
    }

    /** Returns the exit code and the output. */
    String run(LocalAgent agent, String... words) throws IOException {
        return answer("", agent, words);
    }

    /** The same for a command that prompts. */
    String answer(String input, LocalAgent agent, String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "printf %s \"$0\" | \"$@\"", input));
        command.addAll(ServerAccount.choose().prefix());
        command.addAll(launch.command());
        command.addAll(List.of("-c", agent.site().configFile().toString()));
        command.addAll(List.of(words));
        return Processes.run(command);
    }
}
