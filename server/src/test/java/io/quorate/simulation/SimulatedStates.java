package io.quorate.simulation;

import io.quorate.core.Bytes;
import io.quorate.core.command.Digest;
import io.quorate.core.store.Family;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.Store;
import io.quorate.replica.journal.MemoryDisk;
import io.quorate.replica.snapshot.MemoryStates;
import io.quorate.replica.snapshot.StateShelf;

import java.util.Optional;
import java.util.SplittableRandom;

/** The states of one group on a node's disk, and the faults that they have at the moment. */
final class SimulatedStates {

    /** The key of what nobody wrote; no digest counts it in META. */
    private static final Bytes ROT = Bytes.utf8("~rot");

    private final SplittableRandom random;
    private final MemoryStates files;
    private Optional<StateShelf> live = Optional.empty();
    private boolean isRotten;
    private boolean wasRotten;
    private boolean isStoreStalled;
    private boolean isOfARing;

    SimulatedStates(SplittableRandom random) {
        this.random = random;
        files = new MemoryStates(random.nextLong());
    }

    MemoryStates files() {
        return files;
    }

    /** A process has opened the states. */
    void opened(StateShelf shelf) {
        live = Optional.of(shelf);
        stallStore(isStoreStalled);
    }

    /** A process has opened the states of a ring. Its own simulator lets its rows rot. */
    void openedAsRing(StateShelf shelf) {
        isOfARing = true;
        opened(shelf);
    }

    boolean isOfARing() {
        return isOfARing;
    }

    /** The store that is in use takes no batches, or takes them again. */
    void stallStore(boolean isStalled) {
        isStoreStalled = isStalled;
        live.ifPresent(shelf -> ((MemoryStore) shelf.live()).stall(isStalled));
    }

    /** A row is in the store that nobody wrote, under a key that nobody asks for. */
    void rot() {
        live.ifPresent(shelf -> rot(shelf, Family.LATEST));
    }

    /** The digest that the next process will find is another; its rows are what they were. */
    void rotDigest() {
        live.ifPresent(
                shelf -> {
                    rot(shelf, Family.META);
                    var other = new Digest(random.nextLong(), random.nextLong());
                    ((MemoryStore) shelf.live()).rot(Family.META, Bytes.utf8("d"), other.encode());
                });
    }

    private void rot(StateShelf shelf, Family family) {
        isRotten = true;
        wasRotten = true;
        ((MemoryStore) shelf.live()).rot(family, ROT, Bytes.utf8("nobody wrote this"));
    }

    /** Whether there ever was rot. */
    boolean wasRotten() {
        return wasRotten;
    }

    /** Whether the store is corrupt that is in use, or was last. */
    boolean isRotten() {
        live.ifPresent(shelf -> isRotten = isRotten(shelf.live()));
        return isRotten;
    }

    private static boolean isRotten(Store store) {
        return store.get(Family.LATEST, ROT).isPresent() || store.get(Family.META, ROT).isPresent();
    }

    /** The store flushes, and tells nobody. */
    void flushStore() {
        live.ifPresent(StateShelf::flush);
    }

    void losePower(MemoryDisk.Kept kept) {
        files.losePower(kept);
        live = Optional.empty();
    }

    void heal() {
        stallStore(false);
        files.cutPowerAt(Long.MAX_VALUE);
    }
}
