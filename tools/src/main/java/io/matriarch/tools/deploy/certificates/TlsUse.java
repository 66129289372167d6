package io.matriarch.tools.deploy.certificates;

import io.matriarch.tools.deploy.hosts.ClusterNode;
import java.util.List;
import java.util.stream.Stream;

/** What a node can have a certificate for, with the configuration keys of its files. */
enum TlsUse {
    RAFT("Raft", "raft.certfile", "raft.keyfile"),
    REST("the REST API", "restapi.certfile", "restapi.keyfile"),
    CTL("ctl", "ctl.certfile", "ctl.keyfile"),
    ETCD("the etcd API", "etcd_adapter.certfile", "etcd_adapter.keyfile"),
    POSTGRESQL("PostgreSQL", "postgresql.parameters.ssl_cert_file", "postgresql.parameters.ssl_key_file");

    private final String label;
    private final String certificateSetting;
    private final String keySetting;

    TlsUse(String label, String certificateSetting, String keySetting) {
        this.label = label;
        this.certificateSetting = certificateSetting;
        this.keySetting = keySetting;
    }

    static List<TlsUse> of(ClusterNode node) {
        return node.isWitness() ? List.of(RAFT, ETCD) : List.of(values());
    }

    /** Returns the keys of a setting that each of the agent's PostgreSQL logins can have. */
    static List<String> ofLogins(String setting) {
        return Stream.of("superuser", "replication", "rewind")
                .map(role -> "postgresql.authentication." + role + "." + setting).toList();
    }

    String label() {
        return label;
    }

    String certificateSetting() {
        return certificateSetting;
    }

    String keySetting() {
        return keySetting;
    }

    /** Returns the keys of the CA files that must contain the issuer of such certificates. */
    List<String> trustSettings() {
        return switch (this) {
            case RAFT -> List.of("raft.cafile");
            case REST -> List.of("restapi.cafile", "ctl.cacert");
            case CTL -> List.of("restapi.cafile");
            case ETCD -> List.of("etcd_adapter.cafile");
            case POSTGRESQL -> ofLogins("sslrootcert");
        };
    }
}
