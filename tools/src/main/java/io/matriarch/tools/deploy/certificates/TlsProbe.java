package io.matriarch.tools.deploy.certificates;

import io.matriarch.config.HostPort;
import io.matriarch.config.KeyFiles;
import io.matriarch.tools.cli.Waiting.Pending;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** Port: asks a running server which of its TLS files it has loaded. A stopped one loads them when it starts. */
interface TlsProbe {

    /** Returns why the server does not serve this certificate yet, if it runs. */
    Optional<Pending> serves(TlsUse use, HostPort address, KeyFiles expected, Path authority);

    /** Returns why the server does not accept clients of these CAs yet, if it runs and asks for certificates. */
    Optional<Pending> accepts(TlsUse use, HostPort address, List<X509Certificate> authorities);
}
