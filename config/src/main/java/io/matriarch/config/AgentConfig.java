package io.matriarch.config;

import java.util.Optional;

/**
 * Everything one agent was told by its file and its environment; the dynamic configuration of the store is not in it.
 *
 * @param scope      name of the PostgreSQL cluster; {@code cluster_name} and the last part of the key prefix
 * @param name       name of this member, unique in the cluster
 * @param namespace  key prefix before the scope, with a leading slash and without a trailing one; {@code /} for none
 * @param etcd       the external store, when the file names one instead of {@code raft}
 * @param site       the data center or availability zone of this member
 */
public record AgentConfig(String scope, String name, String namespace, RestApiConfig restapi, CtlConfig ctl,
                          BootstrapConfig bootstrap, PostgresqlConfig postgresql, Optional<RaftConfig> raft,
                          Optional<EtcdConfig> etcd, TagsConfig tags, WatchdogConfig watchdog, GuardMode guard,
                          LogConfig log, EtcdAdapterConfig etcdAdapter, Optional<RouterConfig> router, Optional<String> site) {
    /** Without a site. */
    public AgentConfig(String scope, String name, String namespace, RestApiConfig restapi, CtlConfig ctl, BootstrapConfig bootstrap,
                       PostgresqlConfig postgresql, Optional<RaftConfig> raft, Optional<EtcdConfig> etcd, TagsConfig tags, WatchdogConfig watchdog,
                       GuardMode guard, LogConfig log, EtcdAdapterConfig etcdAdapter, Optional<RouterConfig> router) {
        this(scope, name, namespace, restapi, ctl, bootstrap, postgresql, raft, etcd, tags, watchdog, guard, log, etcdAdapter, router, Optional.empty());
    }


    /** Without a router. */
    public AgentConfig(String scope, String name, String namespace, RestApiConfig restapi, CtlConfig ctl, BootstrapConfig bootstrap,
                       PostgresqlConfig postgresql, Optional<RaftConfig> raft, Optional<EtcdConfig> etcd, TagsConfig tags, WatchdogConfig watchdog,
                       GuardMode guard, LogConfig log, EtcdAdapterConfig etcdAdapter) {
        this(scope, name, namespace, restapi, ctl, bootstrap, postgresql, raft, etcd, tags, watchdog, guard, log, etcdAdapter, Optional.empty());
    }

    /** These settings for the member that another configuration names. */
    public AgentConfig forMemberOf(AgentConfig other) {
        return new AgentConfig(other.scope, other.name, other.namespace, restapi, ctl, bootstrap, postgresql, raft, etcd, tags, watchdog,
            guard, log, etcdAdapter, router, site);
    }
}
