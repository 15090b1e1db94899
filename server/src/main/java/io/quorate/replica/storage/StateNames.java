package io.quorate.replica.storage;

import io.quorate.replica.journal.Disk;

import java.io.IOException;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names on a {@link StateDisk}: {@code state-N} is a state's directory, {@code state-N.live} an
 * empty file that marks it as complete, and {@code checkpoint-N} a copy that is being sent.
 *
 * <p>Inside a state's directory, the empty file {@code installed-N} records the index of the
 * snapshot that the state was installed from. A row cannot record that, because all rows come from
 * the sender.
 */
final class StateNames {

    private static final Pattern STATE = Pattern.compile("state-([0-9]{16})");
    private static final Pattern MARK = Pattern.compile("state-([0-9]{16})\\.live");
    private static final Pattern INSTALLED = Pattern.compile("installed-([0-9]{1,18})");
    private static final String CHECKPOINT = "checkpoint-";

    private StateNames() {}

    static String state(long number) {
        return String.format(Locale.ROOT, "state-%016d", number);
    }

    static String mark(long number) {
        return state(number) + ".live";
    }

    static String installed(long index) {
        return "installed-" + index;
    }

    static String checkpoint(long number) {
        return CHECKPOINT + number;
    }

    static boolean isCheckpoint(String name) {
        return name.startsWith(CHECKPOINT);
    }

    /** Parses the number from a state directory's name; empty for any other name. */
    static OptionalLong stateNumber(String name) {
        return number(STATE, name);
    }

    /** Parses the number from a marker file's name; empty for any other name. */
    static OptionalLong markNumber(String name) {
        return number(MARK, name);
    }

    /** The index of the snapshot that a state was installed from; 0 if there was none. */
    static long installedIndex(Disk state) throws IOException {
        return highest(INSTALLED, state);
    }

    /** The number of the live state; 0 if no state is marked as live. */
    static long liveNumber(Disk root) throws IOException {
        return highest(MARK, root);
    }

    private static long highest(Pattern pattern, Disk directory) throws IOException {
        long highest = 0;
        for (Disk.Name found : directory.list())
            highest = Math.max(highest, number(pattern, found.name()).orElse(0));
        return highest;
    }

    private static OptionalLong number(Pattern pattern, String name) {
        Matcher match = pattern.matcher(name);
        if (!match.matches()) return OptionalLong.empty();
        return OptionalLong.of(Long.parseLong(match.group(1)));
    }
}
