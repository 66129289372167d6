package io.matriarch.tools.diagnose;

import io.matriarch.cluster.MemberName;
import io.matriarch.doctor.SiteLoss;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The doctor's answers for each site. Pure. */
final class SiteLossText {
    private SiteLossText() {
    }

    static Map<String, Object> object(SiteLoss loss) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("site", loss.site());
        object.put("members", names(loss.members()));
        object.put("majority", loss.majority().word());
        object.put("successor", loss.successor().word());
        object.put("leaders", names(loss.leaders()));
        object.put("every_commit", loss.everyCommit().word());
        return object;
    }

    /** Returns an empty text for a cluster at one site. */
    static String table(List<SiteLoss> losses) {
        if (losses.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder("\nIf a site is lost now:\n");
        for (SiteLoss loss : losses) {
            String leaders = loss.leaders().isEmpty() ? "" : " (" + String.join(" or ", names(loss.leaders())) + ")";
            text.append("  %s (%s): Raft majority %s; successor %s%s; every commit %s\n".formatted(loss.site(),
                    String.join(", ", names(loss.members())), loss.majority().word(), loss.successor().word(), leaders,
                    loss.everyCommit().word()));
        }
        List<String> assumed = losses.get(0).assumed();
        if (!assumed.isEmpty()) {
            text.append("  These Raft voters are assumed to be at none of these sites: ")
                    .append(String.join(", ", assumed)).append('\n');
        }
        return text.toString();
    }

    private static List<String> names(List<MemberName> members) {
        return members.stream().map(MemberName::value).toList();
    }
}
