package io.matriarch.rest;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.MemberName;
import io.matriarch.doctor.Check;
import io.matriarch.doctor.ClusterFacts;
import io.matriarch.doctor.Examination;
import io.matriarch.doctor.FactsDocument;
import io.matriarch.doctor.Finding;
import io.matriarch.doctor.MemberFacts;
import io.matriarch.doctor.Remedy;
import io.matriarch.doctor.Severity;
import io.matriarch.doctor.SiteLoss;
import io.matriarch.ha.PeerReport;
import io.matriarch.ha.SitePromotion;
import io.matriarch.ha.Tick;
import io.matriarch.loop.PeerReports;
import io.matriarch.platform.Pod;
import io.matriarch.platform.Pod.Chore;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the doctor says of a cluster, from the answers of its members. Pure.
 *
 * @param findings   the worst first
 * @param examined   how many members told their facts
 * @param unexamined what could not be examined, and why: a member, or a group of its facts
 * @param sites      what the loss of each site would mean
 * @param promotion  what the promotion of a standby cluster would do
 */
public record Diagnosis(List<Finding> findings, int examined, Map<String, String> unexamined, List<SiteLoss> sites,
                        Optional<SitePromotion> promotion) {

    /** All answers are of one moment. */
    private static final Tick NOW = new Tick(0);

    /** Of a cluster that is no standby cluster. */
    public Diagnosis(List<Finding> findings, int examined, Map<String, String> unexamined, List<SiteLoss> sites) {
        this(findings, examined, unexamined, sites, Optional.empty());
    }

    /** Of a cluster at one site. */
    public Diagnosis(List<Finding> findings, int examined, Map<String, String> unexamined) {
        this(findings, examined, unexamined, List.of());
    }

    /**
     * Examines what was read and answered.
     *
     * @param documents what the members that answer say to {@code GET /patroni}
     * @param facts     what they say to {@code GET /doctor}, which those of earlier versions take for a health check
     */
    public static Diagnosis of(String cluster, ClusterView view, Map<MemberName, String> documents, Map<MemberName, String> facts, Instant now) {
        Map<MemberName, PeerReport> reports = new TreeMap<>();
        documents.forEach((name, document) -> PeerReports.parse(document, NOW).ifPresent(report -> reports.put(name, report)));
        Map<MemberName, MemberFacts> members = new TreeMap<>();
        Map<String, String> unexamined = new TreeMap<>();
        view.members().keySet().forEach(name -> {
            String answer = facts.get(name);
            if (answer != null && object(answer).get("facts") instanceof Map<?, ?> told) {
                MemberFacts found = FactsDocument.read(MemberFacts.class, told);
                members.put(name, found);
                found.unknown().forEach((group, why) -> unexamined.put(name + ", " + group, why));
            } else {
                unexamined.put(name.value(), answer != null ? "its agent's version has no doctor"
                        : reports.containsKey(name) ? "it did not respond in time" : "it does not answer");
            }
        });
        ClusterFacts all = new ClusterFacts(cluster, view, reports, members, now);
        return new Diagnosis(Examination.of(all), members.size(), unexamined, SiteLoss.ofEachSite(all),
                all.promotion());
    }

    /** Returns it with the remedies for the place where the cluster runs. */
    public Diagnosis in(Optional<Pod> pod) {
        return new Diagnosis(Finding.in(pod, findings), examined, unexamined, sites, promotion);
    }

    /** Of a cluster whose store does not answer, and with it nobody who could lead. */
    public static Diagnosis withoutStore(String why) {
        return new Diagnosis(List.of(new Finding(Check.QUORUM_MARGIN, Severity.CRITICAL, Optional.empty(),
                "Too few Raft peers respond, and without a majority no member can lead or take over: " + why + ".",
                Remedy.run("Check " + Remedy.CAUSES_OF_SILENCE + " and, on each node whose agent is down",
                        "systemctl start matriarch")
                        .inPod(Chore.LOOK_AT_POD, Remedy.SILENT_POD))),
                0, Map.of());
    }

    private static Map<?, ?> object(String text) {
        try {
            return JsonText.read(text) instanceof Map<?, ?> map ? map : Map.of();
        } catch (IOException e) {
            return Map.of(); // an error page, as every answer that is no document of ours
        }
    }
}
