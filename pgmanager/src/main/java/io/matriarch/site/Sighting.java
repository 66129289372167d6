package io.matriarch.site;

import io.matriarch.config.Internal;
import java.util.List;

/**
 * What a login to one server of the other site has shown.
 *
 * @param error why the login failed; empty if it succeeded
 */
@Internal
public record Sighting(String address, String error, String systemIdentifier, boolean writable) {
    /** The answer to the order {@code CHECK}. */
    public record All(List<Sighting> servers) {
    }

    public static Sighting failed(String address, String error) {
        return new Sighting(address, error, "", false);
    }
}
