package io.matriarch.config;

import io.matriarch.config.BootstrapConfig.BootstrapUser;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the section {@code bootstrap}. */
final class BootstrapReader {

    private BootstrapReader() {
    }

    /** @param present whether the file names the section at all, be it empty */
    static BootstrapConfig read(Section written, boolean present) {
        Section section = present ? written : written.quietly();
        Map<String, Object> dcs = section.plain("dcs", (key, value) ->
            SlotSections.KEYS.contains(key) && value instanceof Setting.Block slots ? slots(slots) : PlainValue.of(value));
        String method = section.text("method", "initdb");
        Optional<CustomMethod> custom = custom(section, method);
        List<String> initdb = ToolOptions.read(section, "initdb", ToolOptions.INITDB_OWN);
        Optional<String> post = section.text("post_bootstrap").or(() -> section.text("post_init"));
        return new BootstrapConfig(present, dcs, method, initdb, section.lists().lines("pg_hba"), post, users(section.child("users")),
            custom, BackupOrigin.read(section, custom.isPresent()));
    }

    /** A slot that has a name and nothing else is a physical one; a mapping of plain values would lose it. */
    private static Map<String, Object> slots(Setting.Block written) {
        Map<String, Object> slots = new LinkedHashMap<>();
        written.entries().forEach((name, slot) -> slots.put(name, Optional.ofNullable(PlainValue.of(slot)).orElse(Map.of())));
        return slots;
    }

    /** A method whose section names no command means initdb. */
    private static Optional<CustomMethod> custom(Section section, String method) {
        // a method that stands ready to be chosen is no mistake
        section.block().ifPresent(block -> block.entries().forEach((key, value) -> {
            if (value instanceof Setting.Block settings && settings.entries().containsKey("command")) {
                section.known(List.of(key));
            }
        }));
        if (method.equals("initdb")) {
            return Optional.empty();
        }
        Map<String, Object> settings = section.free(method);
        if (settings.get("command") == null) {
            section.findings().warn(section.origin("method"), section.full("method") + ": " + method
                + " has no section with a command; initdb will be used");
            return Optional.empty();
        }
        return Optional.of(CustomMethod.of(method, settings));
    }

    private static List<BootstrapUser> users(Section users) {
        List<BootstrapUser> all = new ArrayList<>();
        users.block().ifPresent(block -> block.entries().forEach((name, written) -> {
            Section user = users.child(name);
            boolean bare = written instanceof Setting.Scalar scalar && scalar.value() == null;
            if (user.isPresent() || bare) {
                all.add(new BootstrapUser(name, user.secret("password"), options(user)));
            }
        }));
        return all;
    }

    /** What is wrong in them stops the founding of a cluster, not an agent whose cluster exists. */
    private static List<String> options(Section user) {
        Optional<String> text = user.find("options").filter(Setting.Scalar.class::isInstance).map(s -> ((Setting.Scalar) s).text())
            .filter(t -> !t.strip().startsWith("["));
        List<String> options = text.isPresent() ? user.text("options").stream().toList() : user.lists().texts("options");
        try {
            RoleOptions.of(options);
        } catch (IllegalArgumentException e) {
            user.findings().warn(user.origin("options"), user.full("options") + ": " + e.getMessage()
                    + "; the cluster cannot be bootstrapped until this is corrected");
        }
        return options;
    }
}
