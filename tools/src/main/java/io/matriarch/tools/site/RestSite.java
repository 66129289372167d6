package io.matriarch.tools.site;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.RecordJson;
import io.matriarch.rest.JsonText;
import io.matriarch.site.Sighting;
import io.matriarch.site.SiteOrder;
import io.matriarch.site.SiteStatus;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.MemberApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A cluster behind the REST APIs of its members. One thread. */
final class RestSite implements Site {
    private static final Set<Integer> TRY_AGAIN = Set.of(409, 503);

    private final MemberApi api;
    /** The member that answered last comes first, and is the one that gets orders. */
    private final List<String> urls;

    RestSite(MemberApi api, List<String> urls) {
        this.api = api;
        this.urls = new ArrayList<>(urls);
    }

    /** Returns the cluster of the command's own configuration. */
    static RestSite of(CtlSession session) {
        ClusterView view = session.store().read();
        return new RestSite(session.api(), view.members().values().stream()
                .sorted(Comparator.comparing(member -> !view.isLockedBy(member.name())))
                .flatMap(member -> member.record().apiUrl().stream()).toList());
    }

    @Override
    public SiteStatus status() {
        List<String> failures = new ArrayList<>();
        Set<String> tried = new HashSet<>();
        Optional<SiteStatus> known = Optional.empty();
        List<String> next = new ArrayList<>(urls);
        while (!next.isEmpty()) {
            String url = next.remove(0);
            if (!tried.add(url)) {
                continue;
            }
            try {
                known = Optional.of(read(url, api.send("GET", url, SiteStatus.PATH, Map.of()), SiteStatus.class));
            } catch (IOException e) {
                failures.add(e.getMessage());
                continue;
            }
            urls.remove(url);
            urls.add(0, url);
            known.get().apiUrls().stream().filter(other -> !urls.contains(other)).forEach(urls::add);
            next = new ArrayList<>(known.get().leaderNode().map(SiteStatus.Node::apiUrl).stream().toList());
        }
        return known.orElseThrow(() -> new CtlError(
                failures.isEmpty() ? "no member publishes a REST API" : String.join("; ", failures)));
    }

    @Override
    public Optional<String> order(SiteOrder order) {
        try {
            MemberApi.Reply reply = api.send("POST", urls.get(0), SiteStatus.PATH, RecordJson.write(order));
            if (TRY_AGAIN.contains(reply.status())) {
                throw new CtlError(reply.text());
            }
            return reply.status() == 200 ? Optional.empty() : Optional.of(refusal(urls.get(0), reply));
        } catch (IOException e) {
            throw new CtlError(e.getMessage());
        }
    }

    @Override
    public List<Sighting> check(Map<String, Object> section) {
        SiteOrder order = new SiteOrder(SiteOrder.Action.CHECK, 0, "", "", Optional.of(section), Optional.empty(),
                Optional.empty());
        try {
            MemberApi.Reply reply = api.send("POST", urls.get(0), SiteStatus.PATH, RecordJson.write(order));
            return read(urls.get(0), reply, Sighting.All.class).servers();
        } catch (IOException e) {
            throw new CtlError(e.getMessage());
        }
    }

    /** Patroni and earlier releases take the request for a health check, and answer with a JSON object. */
    private static <T extends Record> T read(String url, MemberApi.Reply reply, Class<T> type) throws IOException {
        if (!reply.text().startsWith("{")) {
            throw new IOException(refusal(url, reply));
        }
        return RecordJson.read(JsonText.read(reply.text()), type).orElseThrow(
                () -> new IOException("the agent at " + url + " does not know sites; upgrade Matriarch there"));
    }

    private static String refusal(String url, MemberApi.Reply reply) {
        if (reply.status() == 412) {
            return reply.text();
        }
        boolean isDenied = reply.status() == 401 || reply.status() == 403;
        return url + " answers with status " + reply.status() + (!isDenied ? "" : " (" + reply.text()
                + "). Both sites must accept the credentials and the certificate of the section ctl");
    }
}
