package io.matriarch.tools.diagnose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.matriarch.config.HostPort;
import io.matriarch.tools.cli.MemberApi;
import java.io.IOException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class OwnAgentTest {

    private static String getAfter(Exception failureOfTls) throws IOException {
        return OwnAgent.get((method, url, path, body) -> {
            if (url.startsWith("https:")) {
                throw new IOException("no TLS", failureOfTls);
            }
            return new MemberApi.Reply(200, "plain");
        }, new HostPort("a", 8008), "patroni");
    }

    @Test
    void theLoginIsNotSentInPlainTextAfterARefusedCertificate() throws IOException {
        assertEquals("plain", getAfter(new SSLException("it does not speak TLS")));
        assertThrows(IOException.class, () -> getAfter(new CertificateException("unknown CA")));
    }
}
