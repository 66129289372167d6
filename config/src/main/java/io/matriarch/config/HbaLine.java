package io.matriarch.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A line of {@code pg_hba.conf}, as far as it says who may come in and how. A name in quotes that would mean something else
 * without them keeps them.
 *
 * @param address empty for connections over the socket
 */
record HbaLine(String type, Set<String> databases, Set<String> users, String address, String method) {

    private static final Set<String> OVER_TCP = Set.of("host", "hostssl", "hostnossl", "hostgssenc", "hostnogssenc");
    private static final Set<String> WORDS = Set.of("\"all\"", "\"replication\"");

    /** Empty for a comment, an {@code include} and whatever PostgreSQL would refuse. */
    static Optional<HbaLine> parse(String line) {
        List<String> fields = new ArrayList<>(HbaFields.of(line));
        boolean local = !fields.isEmpty() && fields.get(0).equals("local");
        if (!local && (fields.isEmpty() || !OVER_TCP.contains(fields.get(0)))) {
            return Optional.empty();
        }
        if (local && fields.size() > 3) {
            fields.add(3, "");
        } else if (fields.size() > 5 && fields.get(4).matches("[0-9.]+|[0-9a-fA-F:]*:[0-9a-fA-F:]*")) {
            fields.set(3, fields.get(3) + " " + fields.remove(4)); // an address and its mask
        }
        return fields.size() < 5 ? Optional.empty() : Optional.of(new HbaLine(fields.get(0), names(fields.get(1)), names(fields.get(2)),
            HbaFields.unquoted(fields.get(3)), HbaFields.unquoted(fields.get(4))));
    }

    private static Set<String> names(String field) {
        Set<String> names = new LinkedHashSet<>();
        for (String name : HbaFields.names(field)) {
            names.add(WORDS.contains(name) ? name : HbaFields.unquoted(name));
        }
        return names;
    }

    /** Whether this line, standing first, decides all connections that the other one is for. */
    boolean hides(HbaLine later) {
        return (type.equals(later.type) || (type.equals("host") && !later.type.equals("local")))
            && (databases.containsAll(later.databases) || (databases.contains("all") && !later.databases.contains("replication")))
            && (users.containsAll(later.users) || users.contains("all"))
            && (address.equals(later.address) || address.equals("all") || (address.equals("0.0.0.0/0") && later.address.matches("[0-9./ ]+"))
                || (address.equals("::/0") && later.address.contains(":")));
    }

    /** Whether anybody who comes this way is one of the roles by saying so. */
    boolean trustsAnybodyToBe(Set<String> roles) {
        return method.equals("trust") && users.stream().anyMatch(user -> user.equals("all") || roles.contains(user)
            || (user.startsWith("/") && roles.stream().anyMatch(role -> fits(user.substring(1), role))));
    }

    private static boolean fits(String expression, String role) {
        try {
            return Pattern.compile(expression).matcher(role).find();
        } catch (PatternSyntaxException e) {
            return true; // PostgreSQL's own syntax: named rather than passed over
        }
    }

    @Override
    public String toString() {
        return (type + " " + String.join(",", databases) + " " + String.join(",", users) + " " + address).strip() + " " + method;
    }
}
