package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;

/** Counts corruption and repairs. Safe to share between threads. */
public final class RepairMetrics {

    private final Counter holes;
    private final Counter repaired;
    private final Counter quarantined;
    private final Counter replaced;
    private final Counter corruptFiles;

    RepairMetrics(Meters meters) {
        holes =
                meters.counter(
                        "quorate.repair.journal.holes", "Starts with a journal that lost records");
        repaired =
                meters.counter(
                        "quorate.repair.journals.mended", "Journals that the others made whole");
        quarantined =
                meters.counter(
                        "quorate.repair.states.condemned", "How often this node's state was unfit");
        replaced =
                meters.counter(
                        "quorate.repair.states.replaced", "Unfit states that others' replaced");
        corruptFiles =
                meters.counter(
                        "quorate.repair.snapshot.files.damaged",
                        "Files of snapshots that came damaged and were asked for again");
    }

    /** Counts a gap found in the journal, where records were lost. */
    public void holeFound() {
        holes.increment();
    }

    /** Counts a journal whose lost records were restored from the other members. */
    public void repaired() {
        repaired.increment();
    }

    /** The state is corrupt, and was quarantined. */
    void quarantined() {
        quarantined.increment();
    }

    /** The state was replaced with a healthy one. */
    void replaced() {
        replaced.increment();
    }

    /** Counts a snapshot file that arrived corrupt. */
    public void fileCorrupt() {
        corruptFiles.increment();
    }
}
