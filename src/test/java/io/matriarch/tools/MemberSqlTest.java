package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The login of {@code query} at a server that hangs. */
class MemberSqlTest {

    @Test
    @Tag(Part.LONG)
    void aServerThatTakesTheConnectionAndSaysNothingIsGivenUp() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            MemberSql sql = new MemberSql(Map.of(), Optional.of("u"), Optional.empty(), Optional.empty());
            String why = assertThrows(MemberSql.Refused.class, () -> sql.ask(Map.of("host", "127.0.0.1", "port", silent.getLocalPort()), Optional.empty(), "SELECT 1"))
                    .getMessage();
            assertTrue(why.endsWith(" failed: Connection attempt timed out."), why);
        }
    }
}
