package io.matriarch.agent;

import io.matriarch.etcdapi.Logins;
import io.matriarch.etcdapi.Retention;
import io.matriarch.etcdapi.ServingRules;
import io.matriarch.etcdapi.Visitors;
import io.matriarch.store.MemberLimits;
import io.matriarch.store.StoreLimits;
import io.matriarch.tls.SigningKey;
import io.matriarch.tls.TlsException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How a member serves clients, as etcd's flags want it. */
final class EtcdServing {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdServing.class);
    private static final Pattern PART = Pattern.compile("([\\d.]+)(ns|us|µs|ms|s|m|h)");
    private static final Map<String, Long> NANOS = Map.of("ns", 1L, "us", 1_000L, "µs", 1_000L, "ms", 1_000_000L, "s", 1_000_000_000L,
            "m", 60_000_000_000L, "h", 3_600_000_000_000L);
    private static final Duration TOKEN_LIFE = Duration.ofMinutes(5);
    private static final int LEAST_COST = 4;
    private static final int MOST_COST = 31;

    private final EtcdFlags flags;

    EtcdServing(EtcdFlags flags) {
        this.flags = flags;
    }

    ServingRules rules() throws StartupException {
        return new ServingRules(limits(), flags.number("max-concurrent-streams"), logins(),
                new Visitors(Set.copyOf(flags.words("cors")), Set.copyOf(flags.words("host-whitelist"))));
    }

    private MemberLimits limits() {
        StoreLimits shared = StoreLimits.SHARED;
        long quota = flags.number("quota-backend-bytes");
        return new MemberLimits(most("max-request-bytes", shared.requestBytes()), (int) most("max-txn-ops", shared.txnOps()),
                quota > 0 ? most("quota-backend-bytes", shared.storeBytes()) : Long.MAX_VALUE);
    }

    private long most(String flag, long possible) {
        long asked = flags.number(flag);
        if (asked > possible) {
            LOG.warn("--{}: more than {} is not possible here", flag, possible);
        }
        return Math.min(asked, possible);
    }

    private Logins logins() throws StartupException {
        int cost = (int) Math.min(MOST_COST + 1, flags.number("bcrypt-cost"));
        if (cost < LEAST_COST || cost > MOST_COST) {
            LOG.warn("--bcrypt-cost is {} and not {}, which is not between {} and {}", Logins.USUAL_COST, cost, LEAST_COST, MOST_COST);
            cost = Logins.USUAL_COST;
        }
        String[] words = flags.text("auth-token").split(",");
        Map<String, String> options = new HashMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            if (equals > 0) {
                options.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        return switch (words[0]) {
            case "simple" -> new Logins(cost, Duration.ofSeconds(flags.number("auth-token-ttl")), Optional.empty());
            case "jwt" -> new Logins(cost, life(options.getOrDefault("ttl", "")), Optional.of(key(options)));
            default -> throw new StartupException("--auth-token: auth: invalid auth options: '" + words[0] + "' is neither simple nor jwt");
        };
    }

    private static Duration life(String text) throws StartupException {
        Duration life = text.isEmpty() ? TOKEN_LIFE : duration(text).orElse(Duration.ZERO);
        if (life.isZero()) {
            throw new StartupException("--auth-token: auth: invalid auth options: ttl=" + text + ", expected a time such as 10m");
        }
        return life;
    }

    private static SigningKey key(Map<String, String> options) throws StartupException {
        String method = options.getOrDefault("sign-method", "");
        if (!SigningKey.isMethod(method)) {
            throw new StartupException("--auth-token: auth: invalid auth signature method: sign-method=" + method
                    + ", expected RS, PS, ES or HS with 256, 384 or 512");
        }
        try {
            return SigningKey.read(method, file(options.get("pub-key")), file(options.get("priv-key")));
        } catch (TlsException e) {
            throw new StartupException("--auth-token: auth: invalid auth options: " + e.getMessage(), e);
        }
    }

    private static Optional<Path> file(String name) {
        return Optional.ofNullable(name).filter(given -> !given.isEmpty()).map(given -> Path.of(given).toAbsolutePath());
    }

    /** Empty when nothing is compacted but by clients and for lack of room. */
    Optional<Retention> retention() throws StartupException {
        String mode = flags.text("auto-compaction-mode");
        String text = flags.text("auto-compaction-retention");
        boolean number = text.matches("\\d{1,15}");
        boolean revisions = mode.equals("revision");
        if (!revisions && !mode.equals("periodic")) {
            throw new StartupException("unknown auto-compaction-mode \"" + mode + "\"");
        }
        Optional<Duration> time = number ? Optional.of(Duration.ofHours(Long.parseLong(text))) : duration(text);
        if (revisions && !number || time.isEmpty()) {
            throw new StartupException("error parsing CompactionRetention: --auto-compaction-retention=" + text + " is not a "
                    + (revisions ? "number of revisions" : "time such as 5m, or number of hours"));
        }
        if (time.get().isZero()) {
            return Optional.empty();
        }
        return Optional.of(revisions ? new Retention.Revisions(Long.parseLong(text)) : new Retention.Period(time.get()));
    }

    /** A time as Go writes it, {@code 1h30m}; empty when it is none. */
    static Optional<Duration> duration(String text) {
        Matcher parts = PART.matcher(text);
        BigDecimal nanos = BigDecimal.ZERO;
        int end = 0;
        while (parts.find() && parts.start() == end && parts.group(1).matches("\\d{1,9}(\\.\\d{0,9})?")) {
            nanos = nanos.add(new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(NANOS.get(parts.group(2)))));
            end = parts.end();
        }
        return text.equals("0") ? Optional.of(Duration.ZERO) : end == 0 || end < text.length() ? Optional.empty()
                : Optional.of(Duration.ofSeconds(0, nanos.longValue()));
    }
}
