package io.matriarch.users;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Slots that have to be there whoever leads, and a consumer that counts what it gets. */
final class SlotChoices {

    private static final Pattern CHANGE = Pattern.compile("users_rows: INSERT: number\\[bigint\\]:(\\d+)");

    private SlotChoices() {
    }

    static List<Choice> all() {
        return List.of(
                Choice.late("physical slots", 20, (plan, chance) -> {
                    plan.members.forEach(member -> member.remove("bootstrap", "dcs", "postgresql", "use_slots"));
                    String name = chance.pick("dr_site", "barman", "backup_1");
                    plan.setShared(chance.pick(List.of(YamlText.Bare.KEY, new LinkedHashMap<>(Map.of("type", "physical")))), "slots", name);
                    plan.slots.add(name);
                    plan.checks.add(Check.always("slot missing", cluster -> missing(cluster, name)));
                    if (chance.percent(50)) {
                        Receiver receiver = Receiver.of(plan, "from-slot", "archiver", "--slot=" + name);
                        plan.checks.add(Check.atEnd("slot position", cluster -> receiver.gap()));
                    }
                }),
                Choice.late("logical slot", 25, (plan, chance) -> {
                    plan.members.forEach(member -> member.remove("bootstrap", "dcs", "postgresql", "use_slots"));
                    plan.parameter("wal_level", Typed.plain("logical"));
                    plan.setShared(new LinkedHashMap<>(Map.of("type", "logical", "database", "postgres", "plugin", "test_decoding")), "slots", "warehouse");
                    plan.slots.add("warehouse");
                    NavigableSet<Long> seen = new TreeSet<>();
                    plan.checks.add(Check.always("slot missing", cluster -> missing(cluster, "warehouse")));
                    plan.checks.add(Check.always("lost changes", cluster -> consume(cluster, seen)));
                }));
    }

    static Optional<String> missing(PlayedCluster cluster, String slot) {
        for (PlayedMember member : cluster.present()) {
            boolean needed = member.mayLead() || member == cluster.primary();
            if (needed && !Await.until(() -> member.sql().value("select count(*) from pg_replication_slots where slot_name = '" + slot + "'")
                    .filter("1"::equals).isPresent(), Await.PATIENCE)) {
                return Optional.of("permanent slot " + slot + " is not on " + member.name() + "; " + member.trouble());
            }
        }
        return Optional.empty();
    }

    /** Every row that is there and came after the first one that was seen has to be seen, once at least. */
    private static Optional<String> consume(PlayedCluster cluster, NavigableSet<Long> seen) {
        List<String> rows = Await.found(() -> cluster.primary().sql().ask("select number from users_rows"), Await.PATIENCE).orElseThrow();
        List<String> changes = Await.found(() -> cluster.primary().sql()
                .ask("select data from pg_logical_slot_get_changes('warehouse', null, null)"), Await.PATIENCE)
                .orElseThrow(() -> new Complaint("lost changes", "the consumer gets no answer from slot warehouse; " + cluster.troubles()));
        for (String change : changes) {
            Matcher m = CHANGE.matcher(change);
            if (m.find()) {
                seen.add(Long.parseLong(m.group(1)));
            }
        }
        List<Long> lost = rows.stream().map(Long::parseLong).filter(n -> !seen.isEmpty() && n > seen.first() && !seen.contains(n)).sorted().toList();
        seen.addAll(lost);
        return lost.isEmpty() ? Optional.empty() : Optional.of(lost.size() + " rows never came to the consumer of slot warehouse, from " + lost.get(0)
                + " to " + lost.get(lost.size() - 1));
    }
}
