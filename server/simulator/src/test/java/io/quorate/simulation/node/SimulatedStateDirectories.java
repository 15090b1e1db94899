package io.quorate.simulation.node;

import io.quorate.core.Bytes;
import io.quorate.core.command.Digest;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.Store;
import io.quorate.replica.journal.MemoryDisk;
import io.quorate.replica.storage.MemoryStates;
import io.quorate.replica.storage.StateDirectories;

import java.util.Optional;
import java.util.SplittableRandom;

/** The states of one group on a node's disk, and the faults that they have at the moment. */
public final class SimulatedStateDirectories {

    /** The key of what nobody wrote; no digest counts it in META. */
    private static final Bytes ROT = Bytes.utf8("~rot");

    private static final Bytes DIGEST = Bytes.utf8("d");

    private final SplittableRandom random;
    private final MemoryStates files;
    private Optional<StateDirectories> live = Optional.empty();
    private boolean isCorrupt;
    private boolean wasCorrupt;
    private boolean isStoreStalled;
    private boolean isOfARing;

    SimulatedStateDirectories(SplittableRandom random) {
        this.random = random;
        files = new MemoryStates(random.nextLong());
    }

    public MemoryStates files() {
        return files;
    }

    /** A process has opened the states. */
    void opened(StateDirectories shelf) {
        live = Optional.of(shelf);
        stallStore(isStoreStalled);
    }

    /** A process has opened the states of a ring. Its own simulator lets its rows rot. */
    void openedAsRing(StateDirectories shelf) {
        isOfARing = true;
        opened(shelf);
    }

    boolean isOfARing() {
        return isOfARing;
    }

    /** The store that is in use takes no batches, or takes them again. */
    public void stallStore(boolean isStalled) {
        isStoreStalled = isStalled;
        live.ifPresent(shelf -> ((MemoryStore) shelf.live()).stall(isStalled));
    }

    /** A row is in the store that nobody wrote, under a key that nobody asks for. */
    public void corruptRow() {
        live.ifPresent(shelf -> corruptRow(shelf, ColumnFamily.LATEST));
    }

    /** The digest that the next process will find is another; its rows are what they were. */
    public void corruptDigest() {
        live.ifPresent(shelf -> {
            corruptRow(shelf, ColumnFamily.META);
            var other = new Digest(random.nextLong(), random.nextLong());
            ((MemoryStore) shelf.live()).corrupt(ColumnFamily.META, DIGEST, other.encode());
        });
    }

    /** The next process will find a wrong state that matches its digest, so no scrub notices. */
    public void diverge() {
        StateDirectories shelf = live.orElseThrow();
        shelf.flush();
        corruptRow(shelf, ColumnFamily.LATEST);
        try (var scan = new DigestScan(shelf.live().view())) {
            while (scan.readMore(Long.MAX_VALUE)) {}
            ((MemoryStore) shelf.live()).corrupt(ColumnFamily.META, DIGEST, scan.digest().encode());
        }
    }

    private void corruptRow(StateDirectories shelf, ColumnFamily family) {
        isCorrupt = true;
        wasCorrupt = true;
        ((MemoryStore) shelf.live()).corrupt(family, ROT, Bytes.utf8("nobody wrote this"));
    }

    /** Whether there ever was rot. */
    public boolean wasCorrupt() {
        return wasCorrupt;
    }

    /** Whether the store is corrupt that is in use, or was last. */
    public boolean isCorrupt() {
        live.ifPresent(shelf -> isCorrupt = isCorrupt(shelf.live()));
        return isCorrupt;
    }

    private static boolean isCorrupt(Store store) {
        return store.get(ColumnFamily.LATEST, ROT).isPresent()
                || store.get(ColumnFamily.META, ROT).isPresent();
    }

    /** The store flushes, and tells nobody. */
    public void flushStore() {
        live.ifPresent(StateDirectories::flush);
    }

    void losePower(MemoryDisk.Surviving kept) {
        files.losePower(kept);
        live = Optional.empty();
    }

    void heal() {
        stallStore(false);
        files.cutPowerAt(Long.MAX_VALUE);
    }
}
