package io.quorate.wire;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Durations as kvd and kvctl read them: {@code 500ms}, {@code 1.5s}, {@code 1h30m}, {@code 7d}. */
public final class DurationText {

    /** The time unit of each capturing group of {@link #FORM}. */
    private static final List<ChronoUnit> UNITS =
            List.of(
                    ChronoUnit.DAYS,
                    ChronoUnit.HOURS,
                    ChronoUnit.MINUTES,
                    ChronoUnit.SECONDS,
                    ChronoUnit.MILLIS,
                    ChronoUnit.MICROS);

    private static final Pattern FORM =
            Pattern.compile(
                    Stream.of("d", "h", "m", "s", "ms", "us")
                            .map(unit -> "(?:([0-9]{1,12}(?:\\.[0-9]{1,3})?)" + unit + ")?")
                            .collect(Collectors.joining()));

    /** The longest duration, so that callers can hold its milliseconds in a long. */
    private static final Duration LONGEST = Duration.ofMillis(Long.MAX_VALUE);

    private DurationText() {}

    /** Reads numbers with units, the largest unit first. Absent if the text is anything else. */
    public static Optional<Duration> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (text.isEmpty() || !parts.matches()) return Optional.empty();
        Duration sum = Duration.ZERO;
        for (int i = 0; i < UNITS.size(); i++) {
            String number = parts.group(i + 1);
            if (number == null) continue;
            long thousandths = new BigDecimal(number).movePointRight(3).longValueExact();
            sum = sum.plus(UNITS.get(i).getDuration().dividedBy(1_000).multipliedBy(thousandths));
        }
        return sum.compareTo(LONGEST) > 0 ? Optional.empty() : Optional.of(sum);
    }
}
