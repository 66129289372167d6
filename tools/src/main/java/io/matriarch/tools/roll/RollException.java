package io.matriarch.tools.roll;

import io.matriarch.tools.cli.CtlError;

/** Ends a roll; the message is for the operator. */
public final class RollException extends CtlError {

    private static final long serialVersionUID = 1L;

    public RollException(String message) {
        super(message);
    }
}
