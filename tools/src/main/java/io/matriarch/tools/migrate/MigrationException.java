package io.matriarch.tools.migrate;

import io.matriarch.tools.cli.CtlError;

/** Why a migration does not go on; the message is for the operator and holds no secret. */
public class MigrationException extends CtlError {

    private static final long serialVersionUID = 1L;

    public MigrationException(String message) {
        super(message);
    }
}
