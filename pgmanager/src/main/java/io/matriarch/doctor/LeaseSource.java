package io.matriarch.doctor;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.Internal;
import io.matriarch.config.LeaseKeys;
import io.matriarch.config.RaftConfig;

/** The values of {@link HostFacts#leaseSource}, which says what decides on a member's leader lease. */
@Internal
public final class LeaseSource {

    static final String DYNAMIC = "dynamic";
    /** The member's file sets the lease, and thus its limit too. */
    static final String FILE = "file";
    /** The member's file sets only the limit. */
    static final String FILE_LIMIT = "file_limit";
    static final String ETCD = "etcd";
    /** An agent before 0.5.0 does not tell, and reads only its file. */
    static final String OLDER_AGENT = "";

    private LeaseSource() {
    }

    public static String of(AgentConfig config) {
        return config.raft().map(RaftConfig::leaseKeys).map(LeaseSource::of).orElse(ETCD);
    }

    private static String of(LeaseKeys file) {
        if (file.lease().isPresent()) {
            return FILE;
        }
        return file.most().isPresent() ? FILE_LIMIT : DYNAMIC;
    }
}
