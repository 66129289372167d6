package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** WAL is sent only over a connection that is configured to be as protected as replication. */
class WalTailSenderTest {

    @ParameterizedTest
    @CsvSource({",,", "sslmode=verify-full, sslmode=require,", ", sslmode=require, sslmode", "sslmode=disable,, sslmode",
        "sslmode=verify-ca sslrootcert=a, sslmode=verify-ca sslrootcert=a,", "sslmode=verify-ca sslrootcert=b, sslmode=verify-ca sslrootcert=a, sslrootcert",
        "sslmode=require sslrootcert=a, sslmode=require sslrootcert=a, sslrootcert", ", channel_binding=require, channel_binding",
        "gssencmode=require, gssencmode=require, gssencmode", "sslcrl=a, sslcrl=a, sslcrl"})
    void theWeakerOptionIsNamed(String superuser, String replication, String weaker) {
        assertEquals(Optional.ofNullable(weaker), WalTailSender.weakerOption(options(superuser), options(replication)));
    }

    private static Map<String, String> options(String conninfo) {
        return conninfo == null ? Map.of() : Conninfo.parse(conninfo);
    }
}
