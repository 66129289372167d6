package io.matriarch.cluster;

import java.util.Optional;

/**
 * Where the keys of one PostgreSQL cluster lie in the store: Patroni's layout.
 *
 * @param base path of the cluster, {@code /namespace/scope}, without a slash at the end
 */
public record ClusterKeys(String base) {

    private static final String MEMBERS = "members/";
    private static final String EVENTS = "events/";

    /** The keys of a cluster; a namespace may be empty and may have slashes anywhere, as in Patroni. */
    public static ClusterKeys of(String namespace, String scope) {
        String path = ("/" + namespace + "/" + scope).replaceAll("/+", "/");
        return new ClusterKeys(path.endsWith("/") ? path.substring(0, path.length() - 1) : path);
    }

    /** What all keys of the cluster start with, and no key of another cluster does. */
    public String prefix() {
        return base + "/";
    }

    public String leader() {
        return prefix() + "leader";
    }

    public String initialize() {
        return prefix() + "initialize";
    }

    public String config() {
        return prefix() + "config";
    }

    public String failover() {
        return prefix() + "failover";
    }

    public String history() {
        return prefix() + "history";
    }

    public String status() {
        return prefix() + "status";
    }

    /** The old place of the leader's position. */
    public String optimeLeader() {
        return prefix() + "optime/leader";
    }

    public String sync() {
        return prefix() + "sync";
    }

    public String failsafe() {
        return prefix() + "failsafe";
    }

    /** Patroni has no such key, and ignores it. */
    public String hold() {
        return prefix() + "hold";
    }

    /** The state of the managed backups. Patroni has no such key, and ignores it. */
    public String backup() {
        return prefix() + "backup";
    }

    /** The restore that is under way, or the last one. Patroni has no such key, and ignores it. */
    public String operation() {
        return prefix() + "operation";
    }

    /** The record of a long operation other than a restore. */
    public String currentOperation() {
        return prefix() + "operations/current";
    }

    /** The last change between primary and standby cluster. */
    public String siteChange() {
        return prefix() + "operations/site";
    }

    /** The long command that is running. */
    public String runningCommand() {
        return prefix() + "operations/command";
    }

    public String rollLock() {
        return prefix() + "roll/lock";
    }

    public String rollProgress() {
        return prefix() + "roll/progress";
    }

    /** The progress of a migration from Patroni. */
    public String migration() {
        return prefix() + "migration";
    }

    /** The timeline numbers that promotions were granted. Patroni has no such key, and ignores it. */
    public String timeline() {
        return prefix() + "timeline";
    }

    /** The logical slots that a primary has had. Patroni has no such key, and ignores it. */
    public String logicalSlots() {
        return prefix() + "logical-slots";
    }

    /** What the journals of all members start with. Patroni has no such keys, and ignores them. */
    public String events() {
        return prefix() + EVENTS;
    }

    /** The newest events of a member. */
    public String events(MemberName name) {
        return events() + name;
    }

    /** What the keys of all members start with. */
    public String members() {
        return prefix() + MEMBERS;
    }

    public String member(MemberName name) {
        return members() + name;
    }

    /** The member whose key this is; members lie one level deep only. */
    public Optional<MemberName> memberOf(String key) {
        String start = members();
        if (!key.startsWith(start) || key.length() == start.length() || key.indexOf('/', start.length()) >= 0) {
            return Optional.empty();
        }
        return Optional.of(new MemberName(key.substring(start.length())));
    }
}
