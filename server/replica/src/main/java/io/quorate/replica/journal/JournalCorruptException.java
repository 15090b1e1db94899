package io.quorate.replica.journal;

import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;

import java.util.List;
import java.util.Locale;

/**
 * The journal is corrupt: it differs from what was written, and no power cut explains the
 * difference. Opening it changed nothing on the disk. The node must not vote or acknowledge entries
 * with what is left. {@code JournalRecovery} and {@code EntryReader} detect it.
 */
public final class JournalCorruptException extends Exception {

    private static final long serialVersionUID = 1L;

    /** The ways out for a node whose data directory is beyond repair. */
    public static final String REPLACE_OR_RESTORE =
            "In a cluster, replace this member ('kvctl member replace'), and start the new one"
                    + " with an empty data directory. If it is the only member, restore a backup"
                    + " (--restore-from)";

    private final String damage;

    private JournalCorruptException(String damage, String advice) {
        super(damage + ". " + advice);
        this.damage = damage;
    }

    /** What is wrong and where, without advice. */
    public String damage() {
        return damage;
    }

    /** Says what is wrong at a byte offset in a file, and what an operator can do. */
    static JournalCorruptException at(String file, long offset, String what) {
        return new JournalCorruptException(
                "journal file " + file + ", offset " + offset + ": " + what, WHAT_TO_DO);
    }

    /** The error for an empty journal whose group's state machine has already applied entries. */
    static JournalCorruptException lost(GroupId group, LogId base) {
        return because(
                "it is empty, although the state machine of group %s has applied %s entries: the"
                        + " journal was lost, and with it the votes and entries that this node has"
                        + " acknowledged",
                group.value(), base.index());
    }

    /** The node had a journal, and it is missing. */
    static JournalCorruptException missing() {
        return because(
                "it is missing, and with it the votes and entries that this node has acknowledged");
    }

    /**
     * The journal has a group that the roster (the node's stored list of groups) lacks. Recreating
     * the group could make the node vote twice.
     */
    static JournalCorruptException notInRoster(GroupId group) {
        return because(
                "it has records of group %s, so the file 'roster' is missing or too old",
                group.value());
    }

    /** The directory holds a different journal than the one that this node wrote. */
    static JournalCorruptException wrongIdentity(long found, long expected) {
        return because(
                "this is journal %x, and this node needs journal %x, which has the votes and"
                        + " entries that it has acknowledged",
                found, expected);
    }

    /** Entries are missing between the last durably applied entry and the log's first entry. */
    static JournalCorruptException gapAfterState(GroupId group, long released, LogId base) {
        return because(
                "group %s begins after entry %s, but its state machine has durably applied only"
                        + " entry %s",
                group.value(), released, base.index());
    }

    /** The journal lost records, and no other member can send them again. */
    static JournalCorruptException beyondRepair(List<String> holes) {
        return new JournalCorruptException(
                "journal: no other voter can repair it: " + String.join("; ", holes),
                UNCHANGED + "Then " + GO_ON_ALONE + ", or restore a backup (--restore-from)");
    }

    @SuppressWarnings("AnnotateFormatMethod") // This layer may import no library.
    private static JournalCorruptException because(String format, Object... facts) {
        return new JournalCorruptException(
                "journal: " + String.format(Locale.ROOT, format, facts), WHAT_TO_DO);
    }

    private static final String UNCHANGED =
            "kvd has changed no segment. Keep a copy of the data directory. ";

    private static final String GO_ON_ALONE =
            "run kvd once with --sole-survivor, which goes on from the stores in a new epoch and"
                    + " loses the writes that only the journal had from the damage on";

    private static final String WHAT_TO_DO =
            UNCHANGED
                    + "If the file was moved, put it back. "
                    + REPLACE_OR_RESTORE
                    + "; if only the last batches are damaged, you can instead "
                    + GO_ON_ALONE;
}
