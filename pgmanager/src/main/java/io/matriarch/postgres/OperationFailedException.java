package io.matriarch.postgres;

import io.matriarch.config.Internal;

/** A step of an operation did not succeed; the message becomes the outcome of the operation. */
@Internal
public final class OperationFailedException extends Exception {

    private static final long serialVersionUID = 1L;

    public OperationFailedException(String message) {
        super(message);
    }

    public OperationFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
