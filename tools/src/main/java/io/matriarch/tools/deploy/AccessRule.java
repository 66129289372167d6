package io.matriarch.tools.deploy;

import io.matriarch.config.Internal;
import io.matriarch.config.Network;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A line of {@code pg_hba.conf} whose fields keep their quotes, so that it can be changed and written again. Pure.
 *
 * @param address empty for the type {@code local}; a mask follows its address after a space
 */
@Internal
public record AccessRule(String type, String databases, String users, String address, String method,
        List<String> options) {

    /** A list continues after a comma and spaces. The last alternative is a comment. */
    private static final Pattern FIELD = Pattern.compile("(?s)(?:\"[^\"]*\"?|,\\s*|[^\\s\"#,]++)++|#.*");
    private static final Pattern ITEM = Pattern.compile("(?:\"[^\"]*\"?|[^\\s\",]++)++");
    private static final int ADDRESS = 3;
    private static final int METHOD = 4;

    /** Returns the fields of a line of {@code pg_hba.conf} or {@code pg_ident.conf}, without its comment. */
    public static List<String> fields(String line) {
        return FIELD.matcher(line).results().map(MatchResult::group).filter(field -> !field.startsWith("#")).toList();
    }

    /** Returns empty for a comment, an include directive or an incomplete line. */
    public static Optional<AccessRule> parse(String line) {
        List<String> fields = new ArrayList<>(fields(line));
        if (fields.size() <= ADDRESS) {
            return Optional.empty();
        }
        String type = unquoted(fields.get(0));
        if (type.equals("local")) {
            fields.add(ADDRESS, "");
        } else if (fields.size() > METHOD && Network.parse(unquoted(fields.get(METHOD))).isPresent()) {
            fields.set(ADDRESS, fields.get(ADDRESS) + " " + fields.remove(METHOD));
        }
        if (fields.size() <= METHOD) {
            return Optional.empty();
        }
        List<String> options = fields.stream().skip(METHOD + 1L)
                .flatMap(field -> ITEM.matcher(field).results()).map(MatchResult::group).toList();
        return Optional.of(new AccessRule(type, fields.get(1), fields.get(2), fields.get(ADDRESS),
                unquoted(fields.get(METHOD)), options));
    }

    /** Removes quotes. Within them, two quotes stand for one. */
    public static String unquoted(String field) {
        StringBuilder text = new StringBuilder();
        boolean inside = false;
        for (int i = 0; i < field.length(); i++) {
            boolean quote = field.charAt(i) == '"';
            boolean doubled = quote && !inside && i > 0 && field.charAt(i - 1) == '"';
            if (!quote || doubled) {
                text.append(field.charAt(i));
            }
            inside ^= quote;
        }
        return text.toString();
    }

    /** Returns the network, or empty if the address is a name or a keyword. */
    public Optional<Network> network() {
        String[] parts = unquoted(address).split(" ", -1);
        if (parts.length == 1) {
            return Network.parse(parts[0]);
        }
        byte[] mask = Network.parse(parts[1]).orElseThrow().address().getAddress();
        return Network.parse(parts[0] + "/" + new BigInteger(1, mask).bitCount());
    }

    /** Returns whether the rule is for TCP connections to databases. */
    public boolean isForApplications() {
        return !address.isEmpty() && !databases.equals("replication");
    }

    public boolean rejects() {
        return method.equals("reject");
    }

    public AccessRule withType(String other) {
        return new AccessRule(other, databases, users, address, method, options);
    }

    public AccessRule from(String other) {
        return new AccessRule(type, databases, users, other, method, options);
    }

    public AccessRule withMethod(String other, List<String> otherOptions) {
        return new AccessRule(type, databases, users, address, other, otherOptions);
    }

    public String line() {
        return Stream.concat(Stream.of(type, databases, users, address, method), options.stream())
                .filter(field -> !field.isEmpty()).collect(Collectors.joining(" "));
    }

    /** Omits the options, which may be secret. */
    @Override
    public String toString() {
        return withMethod(method, List.of()).line();
    }
}
