package io.matriarch.rest;

import io.matriarch.config.HbaRules;
import io.matriarch.config.RestApiConfig;
import io.matriarch.dcs.Dcs;
import io.matriarch.ha.StandbyCluster;
import io.matriarch.loop.AgentControl;
import io.matriarch.loop.EventJournal;
import io.matriarch.loop.PeerProbe;
import io.matriarch.loop.StatusBoard;
import io.matriarch.loop.Ticker;
import io.matriarch.site.Sighting;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Everything the REST API is told and may ask.
 *
 * @param board   what the loop knew last
 * @param wall    the time of the calendar, for dates in replies and schedules
 * @param scope   name of the PostgreSQL cluster
 * @param name    name of this member
 * @param version of Patroni's surface, as published in member keys
 * @param measurements figures of this product's own for {@code /metrics}, those of one metric together, while the API serves with the
 *                     given configuration; any thread, may take a moment
 * @param program its own version; empty when that is not told
 * @param facts   what this member finds out about itself for the doctor; any thread, takes seconds
 * @param journal of this member; what operators do goes there, too
 * @param console what is shown below {@code /console}; empty for a server without one
 * @param hba     who gets into PostgreSQL how; empty while that is not known. One thread, may take seconds
 * @param otherSite logs in to the servers of another cluster; any thread, takes seconds
 * @param readiness answers {@code /member-readiness}; empty for a server that is never ready
 */
public record RestPorts(StatusBoard board, Ticker ticker, InstantSource wall, Dcs dcs, AgentControl control,
                        PeerProbe peers, String scope, String name, String version, Function<RestApiConfig, List<Measurement>> measurements,
                        Optional<String> program, Supplier<Map<String, Object>> facts, EventJournal journal, Optional<Console> console,
                        Supplier<Optional<HbaRules>> hba, Function<StandbyCluster, List<Sighting>> otherSite,
                        Optional<MemberReadiness> readiness) {
    /** Never ready. */
    public RestPorts(StatusBoard board, Ticker ticker, InstantSource wall, Dcs dcs, AgentControl control,
                     PeerProbe peers, String scope, String name, String version,
                     Function<RestApiConfig, List<Measurement>> measurements, Optional<String> program,
                     Supplier<Map<String, Object>> facts, EventJournal journal, Optional<Console> console,
                     Supplier<Optional<HbaRules>> hba, Function<StandbyCluster, List<Sighting>> otherSite) {
        this(board, ticker, wall, dcs, control, peers, scope, name, version, measurements, program, facts, journal,
                console, hba, otherSite, Optional.empty());
    }

    /** Without a way to another cluster. */
    public RestPorts(StatusBoard board, Ticker ticker, InstantSource wall, Dcs dcs, AgentControl control, PeerProbe peers, String scope, String name,
                     String version, Function<RestApiConfig, List<Measurement>> measurements, Optional<String> program,
                     Supplier<Map<String, Object>> facts, EventJournal journal, Optional<Console> console, Supplier<Optional<HbaRules>> hba) {
        this(board, ticker, wall, dcs, control, peers, scope, name, version, measurements, program, facts, journal, console, hba, other -> List.of());
    }

    /** Without figures of its own. */
    public RestPorts(StatusBoard board, Ticker ticker, InstantSource wall, Dcs dcs, AgentControl control, PeerProbe peers,
                     String scope, String name, String version) {
        this(board, ticker, wall, dcs, control, peers, scope, name, version, config -> List.of());
    }

    /** Without a doctor and a console, and with an empty journal. */
    public RestPorts(StatusBoard board, Ticker ticker, InstantSource wall, Dcs dcs, AgentControl control, PeerProbe peers,
                     String scope, String name, String version, Function<RestApiConfig, List<Measurement>> measurements) {
        this(board, ticker, wall, dcs, control, peers, scope, name, version, measurements, Optional.empty(), Map::of, new EventJournal(), Optional.empty(),
                Optional::empty);
    }

    /** The same with a console. */
    public RestPorts with(Console shown) {
        return new RestPorts(board, ticker, wall, dcs, control, peers, scope, name, version, measurements, program, facts, journal, Optional.of(shown), hba,
                otherSite, readiness);
    }
}
