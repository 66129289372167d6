package io.matriarch.tools.backup;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.RestoreOperation.Target;
import io.matriarch.cluster.RestoreOperation.TargetKind;
import io.matriarch.cluster.TypedTime;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.setup.ShellWord;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.TextStyle;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the value of {@code restore --to}, and describes a target. Pure. */
final class RestoreTargets {

    private static final String NAME_PREFIX = "name:";
    private static final int LONGEST_NAME = 63;
    private static final String FORMS = "Write it as '2026-12-26 10:26:30+01', '2026-12-26T09:26:30Z' or '15 minutes ago'";
    private static final Pattern LSN = Pattern.compile("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}");
    private static final Pattern DAY_AND_MONTH = Pattern.compile("(0?[1-9]|[1-3]\\d)/\\d{1,2}");
    private static final Pattern YEAR_LAST = Pattern.compile("(?<![\\d/])(\\d{1,2})/(\\d{1,2})/\\d{4}");
    /** An hour alone before a minus, an odd number of digits, or an offset that is followed by UTC. */
    private static final Pattern DOUBTFUL = Pattern.compile("(?i)(\\dT| )(\\d{1,2} ?-\\d\\d|\\d{3}(\\d\\d)?(?!\\d))|:\\d\\d[\\d.,]* ?[-+](?=[\\d:]*[1-9])[\\d:]+ ?(z|utc|gmt)");
    private static final String SPAN = "(\\d{1,5} ?|an? )(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?) ?";
    private static final Pattern AGO = Pattern.compile("(?:" + SPAN + "){1,5}ago");
    private static final Map<Character, Duration> UNITS = Map.of('s', Duration.ofSeconds(1), 'm', Duration.ofMinutes(1), 'h', Duration.ofHours(1),
            'd', Duration.ofDays(1), 'w', Duration.ofDays(7));
    private static final Pattern LIKE_A_TIME = Pattern.compile("^[-+@]?\\d|(^| )\\d{1,2}(:\\d\\d| ?[ap]m\\b)|^now\\b(?![-_])|^(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[-./]?\\d"
            + "|(^| )(ago|yesterday|today|tomorrow|tonight|noon|midnight|morning|evening|(mon|tues|wednes|thurs|fri|satur|sun)day)([ ,]|$)"
            + "|^(mon|tue|wed|thu|fri|sat|sun|jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|(sep|sept|septem|octo?|nov|novem|dec|decem)(ber)?)([ ,.]|$)"
            + "|^last (second|minute|hour|night|week|month)$");

    private RestoreTargets() {
    }

    /**
     * Returns the target that the text names at the time {@code now}.
     *
     * @throws CtlError if the text is ambiguous, or looks like a time and is not a past time with a zone
     */
    static Target parse(String typed, Instant now) {
        String text = typed.strip().replaceAll("\\s+", " ").toLowerCase(Locale.ROOT);
        if (typed.startsWith(NAME_PREFIX)) {
            return name(typed.substring(NAME_PREFIX.length()));
        }
        if (text.equals("latest")) {
            return new Target(TargetKind.LATEST, "");
        }
        if (DAY_AND_MONTH.matcher(text).matches()) {
            throw new CtlError("'" + typed + "' is ambiguous: it may be a date or an LSN. " + FORMS + ", or give an LSN eight digits after the slash");
        }
        if (LSN.matcher(text).matches()) {
            return new Target(TargetKind.LSN, Lsn.parse(text).toString());
        }
        Optional<Instant> time = AGO.matcher(text).matches() ? Optional.of(now.minus(span(text))) : absolute(typed, now);
        if (time.isEmpty() && LIKE_A_TIME.matcher(text).find()) {
            throw new CtlError("'" + typed + "' looks like a time, but cannot be read as one. " + FORMS + "; a zone is an offset, or a name such as UTC, CET or Europe/Berlin. For the end of"
                    + " the archive use --to latest, and for a restore point with this name --to " + ShellWord.of(NAME_PREFIX + typed));
        }
        if (time.filter(now::isBefore).isPresent()) {
            throw new CtlError(BackupText.time(time.get()) + " is in the future: it is now " + BackupText.second(now) + ". Check the date and the zone");
        }
        return time.map(at -> new Target(TargetKind.TIME, at.truncatedTo(ChronoUnit.MICROS).toString())).orElseGet(() -> name(typed));
    }

    static String describe(Target target) {
        return switch (target.kind()) {
            case TIME -> BackupText.time(Instant.parse(target.value()));
            case LSN -> "LSN " + target.value();
            case NAME -> "restore point '" + target.value() + "'";
            case LATEST -> target.equals(Target.LOST_COMMITS) ? "the lost commits" : "the end of the archive";
            case KEPT -> "the data from before restore " + target.value();
        };
    }

    private static Duration span(String text) {
        return Pattern.compile(SPAN).matcher(text).results()
                .map(part -> part.group(1).strip().startsWith("a") ? UNITS.get(part.group(2).charAt(0))
                        : UNITS.get(part.group(2).charAt(0)).multipliedBy(Long.parseLong(part.group(1).strip()))).reduce(Duration.ZERO, Duration::plus);
    }

    private static Optional<Instant> absolute(String typed, Instant now) {
        Optional<NamedZone> named = Stream.of(typed.split("\\s+", -1)).flatMap(word -> NamedZone.of(word).stream()).findFirst();
        String text = named.map(zone -> typed.replace(zone.word(), "")).orElse(typed);
        Optional<TypedTime> time = TypedTime.parse(text, LocalDate.ofInstant(now, ZoneOffset.UTC));
        if (time.isEmpty()) {
            return Optional.empty();
        }
        Matcher date = YEAR_LAST.matcher(typed);
        if (date.find()) {
            int first = Integer.parseInt(date.group(1));
            int second = Integer.parseInt(date.group(2));
            if (first != second && Math.max(first, second) <= 12) {
                throw new CtlError("the date " + date.group() + " is ambiguous: either number may be the month. " + FORMS);
            }
        }
        Optional<ZoneOffset> offset = time.get().offset();
        ZoneId zone = named.map(found -> found.regions().get(0)).or(() -> offset).orElseThrow(() -> new CtlError("'" + typed + "' has no time zone, and this"
                + " machine and PostgreSQL may assume different ones. " + FORMS));
        LocalDateTime local = TypedTime.parse(text, LocalDate.ofInstant(now, zone)).orElse(time.get()).local();
        ZoneOffset meant = named.map(found -> found.at(local)).orElseGet(offset::orElseThrow);
        boolean unusedOffset = meant.getTotalSeconds() < -12 * 3600 || meant.getTotalSeconds() > 14 * 3600;
        boolean otherWeekday = Stream.of(DayOfWeek.values()).anyMatch(day -> day != local.getDayOfWeek() && text.strip().regionMatches(true, 0, day.name(), 0, 3));
        if (DOUBTFUL.matcher(text).find() || unusedOffset || otherWeekday || !offset.orElse(meant).equals(meant)) {
            throw new CtlError("'" + typed + "' is ambiguous: it would be read as " + local.getDayOfWeek().getDisplayName(TextStyle.FULL, Locale.ENGLISH) + ", "
                    + local.toLocalDate() + " " + local.toLocalTime() + " at offset " + meant + ". " + FORMS);
        }
        return Optional.of(local.toInstant(meant));
    }

    private static Target name(String name) {
        if (name.isBlank() || !name.matches("\\P{Cntrl}+") || name.getBytes(StandardCharsets.UTF_8).length > LONGEST_NAME) {
            throw new CtlError("--to must be a time, an LSN, 'latest', or the name of a restore point: one line of 1 to " + LONGEST_NAME + " bytes");
        }
        return new Target(TargetKind.NAME, name);
    }
}
