package io.matriarch.tools.roll;

/** Ends a roll; the message is for the operator. */
public final class RollException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public RollException(String message) {
        super(message, null, false, false);
    }
}
