package io.matriarch.rest;

import java.util.Map;
import java.util.Optional;

/** The documents of the console, and its actions. */
final class ConsoleEndpoints {

    private final Optional<Console> console;

    ConsoleEndpoints(Optional<Console> console) {
        this.console = console;
    }

    /** A document, or the page itself where none is in the jar. */
    Reply get(Request request) {
        String name = name(request);
        return reply(console.flatMap(shown -> shown.get(name, request.query().parameters()))
                .orElseGet(() -> new Console.Answer(404, JsonText.write(Map.of("error", "there is nothing at " + request.path())))));
    }

    Reply act(Request request) throws Refusal {
        if (console.isEmpty() || !name(request).equals("action")) {
            return reply(new Console.Answer(404, JsonText.write(Map.of("error", "there is nothing to send to " + request.path()))));
        }
        Map<String, Object> action = request.body().required();
        return reply(console.get().act(action, request.authorization()));
    }

    private static Reply reply(Console.Answer answer) {
        return ConsoleRoutes.guarded(Reply.jsonText(answer.status(), answer.json()));
    }

    /** What follows the first segment. */
    private static String name(Request request) {
        String path = request.path().replaceFirst("^/+", "");
        return path.substring(Math.min(path.length(), request.segment().length() + 1));
    }
}
