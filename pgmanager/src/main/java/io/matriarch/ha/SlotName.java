package io.matriarch.ha;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.MemberSlots;

/** The replication slot of a member: its name in the characters a slot name may have. */
public final class SlotName {

    private SlotName() {
    }

    public static String of(MemberName member) {
        return of(member.value());
    }

    static String of(String text) {
        return MemberSlots.name(text);
    }
}
