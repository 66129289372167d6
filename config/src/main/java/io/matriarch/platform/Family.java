package io.matriarch.platform;

import io.matriarch.config.Internal;
import java.util.List;

/** Distributions that share a package manager and package names. */
@Internal
public enum Family {
    DEBIAN("apt-get install", "debian|ubuntu"),
    RED_HAT("dnf install", "rhel|fedora|centos"),
    SUSE("zypper install", "suse|sles|opensuse"),
    OTHER("your package manager to install", "");

    private final String installer;
    private final String ids;

    Family(String installer, String ids) {
        this.installer = installer;
        this.ids = ids;
    }

    /** Returns the family for the words of {@code ID} and {@code ID_LIKE} in {@code os-release}. */
    static Family of(List<String> ids) {
        for (Family family : values()) {
            if (ids.stream().anyMatch(id -> id.matches(family.ids))) {
                return family;
            }
        }
        return OTHER;
    }

    String install(String packages) {
        return installer + " " + packages;
    }
}
