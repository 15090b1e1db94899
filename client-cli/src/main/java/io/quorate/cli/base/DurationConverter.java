package io.quorate.cli.base;

import io.quorate.wire.DurationText;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.time.Duration;
import java.util.Optional;

/** Parses every option and parameter of type {@link Duration}, as a {@link DurationText}. */
public final class DurationConverter implements ITypeConverter<Duration> {

    /** Longer durations are cut to this value, because timers count nanoseconds in a long. */
    private static final Duration LONGEST = Duration.ofNanos(Long.MAX_VALUE);

    @Override
    public Duration convert(String text) {
        Optional<Duration> time = DurationText.parse(text);
        if (time.isEmpty()) {
            throw new TypeConversionException(
                    "'" + text + "' is not a time; write it like 500ms, 5s, 1h30m or 7d");
        }
        return time.get().compareTo(LONGEST) > 0 ? LONGEST : time.get();
    }
}
