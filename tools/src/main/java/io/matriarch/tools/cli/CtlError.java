package io.matriarch.tools.cli;

import io.matriarch.config.Internal;

/** Ends a command with exit code 1; the message is shown after {@code Error: } and holds no secret. */
@Internal
public class CtlError extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public CtlError(String message) {
        super(message, null, false, false);
    }
}
