package io.matriarch.tools.drill;

import io.matriarch.tools.host.HostException;
import java.util.function.Supplier;

/** The drill cannot go on. The message is for people: what was expected, how long was waited, where to look. */
public final class DrillException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public DrillException(String message) {
        super(message);
    }

    public DrillException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Reports a failure of the machine as that of the drill. */
    static <T> T translating(Supplier<T> call) {
        try {
            return call.get();
        } catch (HostException e) {
            throw new DrillException(e.getMessage(), e);
        }
    }
}
