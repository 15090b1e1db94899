package io.quorate.simulation;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of several equal parts of a long campaign, which {@code -Dslice=2/5} chooses.
 *
 * @param number from 1 to {@code count}
 */
public record Slice(int number, int count) {

    private static final Pattern SYNTAX = Pattern.compile("([1-9][0-9]{0,3})/([1-9][0-9]{0,3})");

    /** The whole campaign, unless the property names a slice. */
    public static Slice chosen() {
        return parse(System.getProperty("slice", "1/1"));
    }

    static Slice parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (parts.matches()) {
            var slice =
                    new Slice(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
            if (slice.number <= slice.count) return slice;
        }
        throw new IllegalArgumentException("-Dslice=" + text + " is no slice such as 2/5");
    }

    /** The index of its first item, among so many. */
    public int start(int items) {
        return (int) ((number - 1L) * items / count);
    }

    /** The index after its last item. */
    public int end(int items) {
        return (int) ((long) number * items / count);
    }
}
