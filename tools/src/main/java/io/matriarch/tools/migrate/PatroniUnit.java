package io.matriarch.tools.migrate;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import java.util.Set;
import java.util.function.Consumer;

/** Patroni's systemd unit: what the operator is told to do with it, and what its state means. Pure. */
@Internal
public record PatroniUnit(String name) {

    /** The values of {@code systemctl show} on this host; all are empty without systemd. */
    public record State(String activeState, String killMode, String unitFileState) {
    }

    /** Returns the orders for an operator who works on the hosts. */
    public Orders spoken(Consumer<String> say) {
        return new Orders() {
            @Override
            public void stop(MemberName member, String host, Agent agent) {
                // Not "mask --now": a masked unit has lost its KillMode, so stopping it would stop PostgreSQL.
                say.accept("  => on " + host + ": " + (agent == Agent.PATRONI
                        ? "systemctl stop " + name + ", and only then " + maskAdvice()
                        : "systemctl disable --now matriarch"));
            }

            @Override
            public void start(MemberName member, String host, Agent agent) {
                say.accept("  => on " + host + ": " + (agent == Agent.OURS
                        ? "systemctl enable --now matriarch"
                        : "systemctl unmask " + name + " && systemctl start matriarch-waiting " + name));
            }
        };
    }

    String maskAdvice() {
        return "systemctl mask " + name + " (if its unit file is in /etc/systemd/system, move that away first)";
    }

    /**
     * Checks that stopping the unit leaves PostgreSQL running.
     *
     * @param needed whether a mask of this unit is going to be the proof that Patroni cannot start
     */
    public Check check(State state, boolean needed) {
        String subject = "unit " + name;
        if (!state.activeState().equals("active")) {
            return new Check(needed ? Check.Verdict.BAD : Check.Verdict.NOTICE, subject, "does not run on this host,"
                    + " so it is unknown whether PostgreSQL survives Patroni's stop. If the unit has another name,"
                    + " give --unit; without a unit, 'run' relies on --masked-command");
        }
        if (Set.of("process", "none").contains(state.killMode())) {
            return Check.ok(subject, "has KillMode=" + state.killMode() + " on this host; the others need it too");
        }
        return Check.bad(subject, "has KillMode=" + state.killMode() + ", so stopping it would stop PostgreSQL. On"
                + " every host, run 'systemctl edit " + name + "' and add KillMode=process under [Service]");
    }

    /** Throws unless the unit is stopped, and masked beyond a reboot. */
    void requireMasked(State state) {
        boolean stopped = Set.of("inactive", "failed").contains(state.activeState());
        if (!stopped) {
            throw new MigrationException("systemd does not report the unit " + name + " as stopped. Wait until"
                    + " 'migrate run' has it stopped on this host; without systemd, use its option --masked-command");
        }
        if (!state.unitFileState().equals("masked")) {
            throw new MigrationException("the unit " + name + " is not masked permanently. Run " + maskAdvice());
        }
    }
}
