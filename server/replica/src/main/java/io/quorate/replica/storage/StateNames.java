package io.quorate.replica.storage;

import io.quorate.replica.journal.Disk;

import java.io.IOException;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * The names on a {@link StateDisk}: {@code state-N} is a state's directory, {@code state-N.live} an
 * empty file that marks it as complete, and {@code checkpoint-N} a copy that is being sent.
 *
 * <p>If a state was installed from a snapshot, its directory has an empty file {@code installed-N},
 * where N is the snapshot's log index. This is a file and not a row of the store, because the store
 * is an exact copy of the snapshot sender's.
 */
final class StateNames {

    private static final String STATE_REGEX = "state-[0-9]{16}";
    private static final String MARK_REGEX = STATE_REGEX + "[.]live";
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

    /** Whether this names a state's directory whose number is below {@code live}. */
    static boolean isOldState(String name, long live) {
        return number(STATE_REGEX, name).orElse(live) < live;
    }

    /** Whether this names a marker file whose number is below {@code live}. */
    static boolean isOldMark(String name, long live) {
        return number(MARK_REGEX, name).orElse(live) < live;
    }

    /** The index of the snapshot that a state was installed from; 0 if there was none. */
    static long installedIndex(Disk state) throws IOException {
        return highest("installed-[0-9]{1,18}", state);
    }

    /** The highest N for which a {@code state-N.live} marker file exists; 0 if there is none. */
    static long liveNumber(Disk root) throws IOException {
        return highest(MARK_REGEX, root);
    }

    private static long highest(String regex, Disk directory) throws IOException {
        long highest = 0;
        for (Disk.Name found : directory.list())
            highest = Math.max(highest, number(regex, found.name()).orElse(0));
        return highest;
    }

    private static OptionalLong number(String regex, String name) {
        if (!name.matches(regex)) return OptionalLong.empty();
        return OptionalLong.of(Long.parseLong(name.replaceAll("[^0-9]", "")));
    }
}
