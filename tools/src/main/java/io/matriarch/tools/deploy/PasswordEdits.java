package io.matriarch.tools.deploy;

import io.matriarch.config.Secret;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.setup.Passwords;
import java.util.List;
import java.util.Optional;

/**
 * The three changes that a password rotation makes to a configuration file. Each can be repeated. The files also record the progress: a rotation
 * is under way while they contain {@code next_password} or {@code previous_password}. Pure.
 */
record PasswordEdits(Passwords fresh) {

    private static final String NEXT = ".next_password";
    private static final String CURRENT = ".password";
    private static final String PREVIOUS = ".previous_password";
    private static final String CLIENT = "ctl.authentication.password";
    /** In the order of the components of {@link Passwords}. */
    private static final List<String> SECTIONS = List.of("restapi.authentication", "postgresql.authentication.superuser",
            "postgresql.authentication.replication", "postgresql.authentication.rewind");

    /** Returns the new passwords of the rotation that a file is part of. */
    static Optional<Passwords> underWay(YamlEdit file) {
        List<Secret> found = SECTIONS.stream().flatMap(section -> file.get(section + NEXT)
                .or(() -> file.get(section + PREVIOUS).flatMap(previous -> file.get(section + CURRENT))).stream()).map(Secret::new).toList();
        return found.size() == SECTIONS.size() ? Optional.of(new Passwords(found.get(0), found.get(1), found.get(2), found.get(3))) : Optional.empty();
    }

    /** Returns whether the agent of this file sends the new passwords. */
    boolean isSwitched(YamlEdit file) {
        return file.get(SECTIONS.get(0) + CURRENT).filter(fresh.rest().reveal()::equals).isPresent();
    }

    /** Adds the new passwords as alternates. */
    YamlEdit offer(YamlEdit file) {
        return unlessSwitched(file, (edited, section, old, password) -> edited.set(section + NEXT, password));
    }

    /** Makes the new passwords current, and keeps the old ones as alternates. */
    YamlEdit switchOver(YamlEdit file) {
        YamlEdit switched = unlessSwitched(file, (edited, section, old, password) ->
                edited.remove(section + NEXT).set(section + PREVIOUS, old).set(section + CURRENT, password));
        return switched.get(CLIENT).isPresent() ? switched.set(CLIENT, fresh.rest().reveal()) : switched;
    }

    /** Removes the old passwords. */
    YamlEdit finish(YamlEdit file) {
        YamlEdit edited = file;
        for (String section : SECTIONS) {
            edited = edited.remove(section + PREVIOUS);
        }
        return edited;
    }

    private interface Change {
        YamlEdit apply(YamlEdit file, String section, String old, String password);
    }

    private YamlEdit unlessSwitched(YamlEdit file, Change change) {
        List<Secret> passwords = List.of(fresh.rest(), fresh.superuser(), fresh.replication(), fresh.rewind());
        YamlEdit edited = file;
        for (int i = 0; i < SECTIONS.size(); i++) {
            String section = SECTIONS.get(i);
            String old = file.get(section + CURRENT).orElseThrow(() -> new CtlError("the configuration file does not contain " + section + CURRENT));
            if (!old.equals(passwords.get(i).reveal())) {
                edited = change.apply(edited, section, old, passwords.get(i).reveal());
            }
        }
        return edited;
    }
}
