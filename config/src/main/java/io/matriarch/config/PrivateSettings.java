package io.matriarch.config;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of the server that may be secret, and are therefore read from the node's own configuration only.
 *
 * @param environment {@code postgresql.environment}
 * @param hbaSecrets  {@code postgresql.pg_hba_secrets}
 */
@Internal
public record PrivateSettings(Map<String, Secret> environment, Map<String, Secret> hbaSecrets) {

    public static final PrivateSettings NONE = new PrivateSettings(Map.of(), Map.of());
    /** The options of {@code pg_hba.conf} whose values are secret. */
    public static final List<String> SECRET_OPTIONS = List.of("ldapbindpasswd", "radiussecrets");

    private static final Pattern REFERENCE =
            Pattern.compile("(?<=\\s)(" + String.join("|", SECRET_OPTIONS) + ")=\\$\\{(\\w+)}(?!\\S)");
    private static final Pattern METHOD_AND_OPTIONS = Pattern.compile("\\s\"?(?:ldap|radius)\"?\\s+\"?\\w+=.*");
    /** The WAL receiver would use these in addition to {@code primary_conninfo}, or in place of the password file. */
    private static final Pattern BREAKS_REPLICATION = Pattern.compile("PG(PASSWORD|HOSTADDR|SERVICE|OPTIONS"
            + "|CHANNELBINDING|TARGETSESSIONATTRS|(SSL|GSS|REQUIRE).*|M..PROTOCOLVERSION)");

    public PrivateSettings {
        environment = Map.copyOf(environment);
        hbaSecrets = Map.copyOf(hbaSecrets);
    }

    static PrivateSettings read(Section postgresql) {
        return new PrivateSettings(
                postgresql.secretMap("environment", (name, value) -> isAllowedVariable(name) && value.indexOf(0) < 0,
                        "a variable that does not change how replicas connect; set such a one in the command that"
                                + " needs it"),
                postgresql.secretMap("pg_hba_secrets", (name, value) -> name.matches("\\w+") && value.matches(".*"),
                        "a name of letters, digits and _, with a string of one line"));
    }

    public static boolean isAllowedVariable(String name) {
        return name.matches("\\w+") && !BREAKS_REPLICATION.matcher(name).matches();
    }

    /** Returns the option as it is written in {@code postgresql.pg_hba}, with the name of a secret for its value. */
    public static String reference(String option, String name) {
        return option + "=${" + name + "}";
    }

    /** Returns the names of the secrets that a line of {@code postgresql.pg_hba} uses, and this node lacks. */
    public List<String> missingFor(String line) {
        return REFERENCE.matcher(line).results().map(found -> found.group(2))
                .filter(name -> !hbaSecrets.containsKey(name)).toList();
    }

    /** Returns the line for the file. If a secret is missing, it rejects its clients, and the server still starts. */
    public String withSecrets(String line) {
        if (!missingFor(line).isEmpty()) {
            return METHOD_AND_OPTIONS.matcher(line).replaceFirst(" reject");
        }
        return REFERENCE.matcher(line).replaceAll(found -> Matcher.quoteReplacement(
                found.group(1) + "=\"" + hbaSecrets.get(found.group(2)).reveal().replace("\"", "\"\"") + "\""));
    }
}
