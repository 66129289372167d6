package io.matriarch.etcd;

import io.matriarch.config.ClientTls;
import io.matriarch.config.EtcdConfig;
import io.matriarch.config.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * The hosts of etcd as the name service knows them, under the six names that Patroni tries: {@code _etcd-client},
 * {@code _etcd} and {@code _etcd-server}, each also with {@code -ssl}. The last one leads to the peers, who tell of their
 * clients' addresses.
 */
final class SrvRecords {

    private static final List<String> SERVICES = List.of("-client", "", "-server");
    private static final String SECURE = "-ssl";
    private static final int PORT = 2;
    private static final int TARGET = 3;

    private final EtcdConfig config;
    private final EtcdConfig.Srv srv;
    private final DirContext names;

    private SrvRecords(EtcdConfig config, EtcdConfig.Srv srv, DirContext names) {
        this.config = config;
        this.srv = srv;
        this.names = names;
    }

    /**
     * The configuration with the hosts of its SRV records, if it wants any. Blocks for the name service.
     *
     * @throws IOException when it does not answer or knows none
     */
    static EtcdConfig resolved(EtcdConfig config) throws IOException {
        if (config.srv().isEmpty()) {
            return config;
        }
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        try {
            DirContext context = new InitialDirContext(environment);
            try {
                return new SrvRecords(config, config.srv().get(), context).resolve();
            } finally {
                context.close();
            }
        } catch (NamingException e) {
            throw new IOException("DNS did not answer for " + config.srv().get().domain() + ": " + e.getMessage(), e);
        }
    }

    private EtcdConfig resolve() throws IOException, NamingException {
        List<String> services = services();
        for (String service : services) {
            List<HostPort> hosts = lookUp(name(service));
            boolean secure = service.endsWith(SECURE);
            if (!hosts.isEmpty()) {
                ClientTls tls = config.tls().orElse(srv.tls());
                return service.startsWith("-server") ? new PeerPorts(config, tls).resolved(hosts, secure)
                        : config.at(hosts, secure ? Optional.of(tls) : Optional.empty());
            }
        }
        throw new IOException("DNS has no SRV record " + String.join(", ", services.stream().map(this::name).toList()));
    }

    /** With https nothing else will do; certificates without it are a reason to begin with what is encrypted. */
    private List<String> services() {
        if (config.tls().isPresent()) {
            return SERVICES.stream().map(service -> service + SECURE).toList();
        }
        boolean certificates = !srv.tls().equals(ClientTls.USUAL);
        return SERVICES.stream().flatMap(service -> certificates ? Stream.of(service + SECURE, service) : Stream.of(service, service + SECURE)).toList();
    }

    private String name(String service) {
        return "_etcd" + service + srv.suffix().map(s -> "-" + s).orElse("") + "._tcp." + srv.domain();
    }

    private List<HostPort> lookUp(String name) throws IOException, NamingException {
        List<HostPort> hosts = new ArrayList<>();
        try {
            Attribute records = names.getAttributes(name, new String[] {"SRV"}).get("SRV");
            if (records != null) {
                NamingEnumeration<?> all = records.getAll();
                while (all.hasMore()) {
                    hosts.add(parse(String.valueOf(all.next())));
                }
            }
        } catch (NameNotFoundException none) {
            return List.of();
        }
        return hosts;
    }

    /** One record: priority, weight, port, target. */
    static HostPort parse(String record) throws IOException {
        String[] words = record.trim().split("\\s+");
        try {
            return new HostPort(words[TARGET].replaceAll("\\.$", ""), Integer.parseInt(words[PORT]));
        } catch (ArrayIndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("not an SRV record: " + record, e);
        }
    }
}
