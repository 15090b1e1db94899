package io.quorate.replica.storage;

import io.quorate.core.Bytes;
import io.quorate.core.CloseGuard;
import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.LiveRowCopy;
import io.quorate.core.state.digest.DigestCoverage;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.journal.DiskFullException;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;

/**
 * A group's state directories on disk: the live state, the checkpoints that are being sent, and the
 * incoming snapshot. Owned by one thread. Other threads may use the returned stores, under the
 * rules of {@link Store}.
 *
 * <p>A state's marker file is written last, and the state is live once that file is durable. If
 * several states have markers, the one with the highest number is live. So an install is atomic: a
 * power cut leaves either the complete old state or the complete new one.
 */
public final class StateDirectories implements AutoCloseable {

    /** The only reason to refuse a snapshot that is no fault of the snapshot. */
    public static final String NOT_WRITABLE = "this node could not write to it";

    private final StateDisk disk;
    private final StoreFactory stores;
    private final StateKind kind;
    private final Checkpoints checkpoints;
    private final long initialSnapshotIndex;

    private OptionalLong unopenedAfter = OptionalLong.empty();
    private boolean keepsDamaged;
    private long liveNumber;
    private Store live;
    private Optional<IncomingSnapshot> incoming = Optional.empty();
    private Optional<Store> finished = Optional.empty();
    private Optional<Store> replaced = Optional.empty();

    private StateDirectories(
            StateDisk disk, StoreFactory stores, StateKind kind, long liveNumber, Store live)
            throws IOException {
        this.disk = disk;
        this.stores = stores;
        this.kind = kind;
        this.checkpoints = new Checkpoints(disk, stores, kind);
        this.liveNumber = liveNumber;
        this.live = live;
        this.initialSnapshotIndex =
                StateNames.installedIndex(disk.directory(StateNames.state(liveNumber)));
    }

    /**
     * Opens or creates the live state, and deletes what a restart does not need. Parts of an
     * incoming snapshot stay; {@link #begin} checks which are still useful.
     */
    public static StateDirectories open(StateDisk disk, StoreFactory stores, StateKind kind)
            throws IOException {
        long highest = StateNames.liveNumber(disk.root());
        boolean isNew = highest == 0;
        long number = isNew ? 1 : highest;
        if (isNew) deleteUninitialized(disk, stores, StateNames.state(number));
        disk.directory(StateNames.state(number));
        Store live = stores.open(StateNames.state(number));
        try (var guard = new CloseGuard(live::close)) {
            if (!DigestCoverage.computeIfMissing(live)) {
                throw new IOException("the store cannot take its digest: is the disk full?");
            }
            // If the store refuses this, start anyway: the replay of the entry overwrites its rows.
            var _ = kind.removeUnfinished(live);
            IncomingSnapshot.removeHashNames(disk.directory(StateNames.state(number)));
            var directories = new StateDirectories(disk, stores, kind, number, live);
            // A marker file names the live state directory. If the marker already exists, sync its
            // directory anyway: the process that created the marker may have died before its fsync.
            if (isNew) directories.mark(number);
            else disk.root().syncDirectory();
            for (Disk.Name name : disk.root().list()) directories.deleteIfOld(name);
            disk.root().syncDirectory();
            return guard.keep(directories);
        }
    }

    /**
     * Takes the directories of a state that is too damaged to open. Its files stay as they are,
     * until a replacement is installed.
     *
     * @param released the last entry that the journal has dropped
     */
    public static StateDirectories ofDamaged(
            StateDisk disk, StoreFactory stores, StateKind kind, String damage, long released)
            throws IOException {
        long number = Math.max(1, StateNames.liveNumber(disk.root()));
        var directories =
                new StateDirectories(disk, stores, kind, number, new UnopenedStore(damage));
        if (StateNames.liveNumber(disk.root()) == 0) directories.mark(number);
        directories.unopenedAfter = OptionalLong.of(released);
        return directories;
    }

    /**
     * Deletes a half-created database that an interrupted first start may have left. A database
     * without any table (SST) file has never stored a row, and may lack files that it needs to
     * open.
     */
    private static void deleteUninitialized(StateDisk disk, StoreFactory stores, String directory)
            throws IOException {
        List<Disk.Name> files = disk.directory(directory).list();
        boolean hasRows = files.stream().anyMatch(file -> stores.isImmutable(file.name()));
        if (!files.isEmpty() && !hasRows) disk.deleteDirectory(directory);
    }

    private void deleteIfOld(Disk.Name name) throws IOException {
        boolean isOldState = StateNames.isOldState(name.name(), liveNumber);
        if (isOldState && !kind.isComplete(live)) keepsDamaged = true;
        else if (isOldState || StateNames.isCheckpoint(name.name()))
            disk.deleteDirectory(name.name());
        if (StateNames.isOldMark(name.name(), liveNumber)) disk.root().delete(name.name());
    }

    private void mark(long number) throws IOException {
        disk.root().create(StateNames.mark(number), 0).close();
        disk.root().syncDirectory();
    }

    public Store live() {
        return live;
    }

    /** The index of the snapshot that the state at startup came from; 0 if none. Thread-safe. */
    public long initialSnapshotIndex() {
        return initialSnapshotIndex;
    }

    /**
     * If the store did not open: the last entry that the journal had dropped, which a replacement
     * must include. Otherwise 0. Thread-safe.
     */
    public long releasedAtStart() {
        return unopenedAfter.orElse(0);
    }

    /** Whether the store was too damaged to open at the start. Thread-safe. */
    public boolean wasUnopened() {
        return unopenedAfter.isPresent();
    }

    /**
     * Writes and checks a new state, which is live from the next start on. The damaged state stays
     * until {@link #deleteDamaged}. Returns false if the disk has no space.
     *
     * @param copy fills the new store from the damaged one, and returns whether it could
     */
    public boolean rebuild(BiPredicate<Store, Store> copy) throws IOException {
        drop();
        Disk directory = disk.directory(incomingName());
        boolean isWhole;
        try (Store next = stores.open(incomingName())) {
            isWhole = copy.test(live, next) && next.flush() && stores.whyCorrupt(next).isEmpty();
        }
        if (!isWhole) {
            drop();
            return false;
        }
        directory.syncDirectory();
        disk.root().syncDirectory();
        mark(liveNumber + 1);
        return true;
    }

    /** Whether the start has kept the state that a {@link #rebuild} replaced. Thread-safe. */
    public boolean keepsDamaged() {
        return keepsDamaged;
    }

    /** Deletes the states that were rebuilt, once the live one has all its rows again. */
    public void deleteDamaged() throws IOException {
        for (Disk.Name name : disk.root().list()) {
            if (StateNames.isOldState(name.name(), liveNumber)) disk.deleteDirectory(name.name());
        }
        disk.root().syncDirectory();
    }

    /** Checks all files of the live store, which records what is wrong as its damage. */
    public void verify() {
        var _ = whyCorrupt();
    }

    /** Like {@link #verify}, and returns what is wrong. */
    public Optional<String> whyCorrupt() {
        return live.damage().or(() -> stores.whyCorrupt(live));
    }

    /** Makes the live state durable. Returns false if there is no space for it. */
    public boolean flush() {
        return live.flush();
    }

    /** The last entry that the live state has durably applied, read back from it. */
    public LogId durableApplied() {
        return kind.durableApplied(live);
    }

    /** Takes a snapshot of the live state; empty if there is no space or nothing is applied yet. */
    public Optional<Manifest> takeSnapshot() throws IOException {
        if (live.damage().isPresent()) throw new IOException(live.damage().get());
        try {
            return checkpoints.take(live);
        } catch (IOException failed) {
            // A checkpoint shares or copies the live store's files, and so their damage.
            StoreDamagedException.damageOf(failed).ifPresent(live::markDamaged);
            throw failed;
        }
    }

    /** Reads part of a file of a snapshot that this node took; empty if there is no such file. */
    public Optional<Bytes> read(Bytes snapshot, int file, long offset, int length)
            throws IOException {
        return checkpoints.read(snapshot, file, offset, length);
    }

    /**
     * Reads the keyspace directory and the transaction checksums from a snapshot that this node has
     * taken and still holds.
     */
    public SnapshotContents contentsOf(Manifest snapshot) {
        return checkpoints.contentsOf(snapshot.id());
    }

    /**
     * Reads all of a snapshot that this node took, as a restore would. Releases the snapshot unless
     * it is intact, and returns what is wrong with it.
     */
    public Optional<String> releaseIfCorrupt(Manifest snapshot) throws IOException {
        boolean isIntact = false;
        try {
            Optional<String> why = checkpoints.whyCorrupt(snapshot, live);
            isIntact = why.isEmpty();
            return why;
        } finally {
            if (!isIntact) release(snapshot.id());
        }
    }

    /** Releases a snapshot that this node took, once it is no longer needed. */
    public void release(Bytes snapshot) throws IOException {
        checkpoints.release(snapshot);
    }

    /**
     * Prepares to receive a snapshot. Parts that the disk already has, from before a restart or in
     * the live state, count as received.
     *
     * @return for each file, the bytes that are here
     */
    public List<Long> begin(Manifest manifest) throws IOException {
        closeIncoming();
        Disk pending = disk.directory(incomingName());
        var reusable = new ReusableFiles(pending, manifest);
        reusable.findIn(disk, StateNames.state(liveNumber), incomingName(), stores);
        var begun = new IncomingSnapshot(pending, manifest);
        incoming = Optional.of(begun);
        List<Long> received = begun.received();
        long missing = manifest.bytes() - received.stream().mapToLong(Long::longValue).sum();
        if (missing > disk.freeBytes()) {
            throw new DiskFullException(
                    "no space for " + missing + " bytes, only for " + disk.freeBytes(), null);
        }
        return received;
    }

    private String incomingName() {
        return StateNames.state(liveNumber + 1);
    }

    /**
     * Writes a chunk of one file of an incoming snapshot. Returns how many bytes of that file this
     * node now has. Returns 0 if the chunk completed the file, but the file proved corrupt.
     */
    public long write(Bytes snapshot, int file, long offset, Bytes content) throws IOException {
        return pending(snapshot).write(file, offset, content);
    }

    private IncomingSnapshot pending(Bytes snapshot) {
        InvariantViolation.require(
                incoming.isPresent() && incoming.get().id().equals(snapshot),
                "snapshot %s does not come here",
                snapshot);
        return incoming.get();
    }

    /**
     * Checks the received snapshot, makes it durable, and opens it. If something is wrong, deletes
     * the snapshot and returns the reason.
     */
    public Optional<String> finish(Bytes snapshot) throws IOException {
        IncomingSnapshot all = pending(snapshot);
        if (!all.isComplete()) return Optional.of("some of its files are missing");
        all.close();
        all.assemble(disk, stores, incomingName());
        Store store = stores.open(incomingName());
        finished = Optional.of(store);
        Optional<String> why =
                stores.whyCorrupt(store).or(() -> kind.whyCorrupt(store, all.manifest()));
        if (why.isEmpty() && !kind.removeUnfinished(store)) why = Optional.of(NOT_WRITABLE);
        // This marker file records the snapshot's index. It becomes durable when install() fsyncs
        // the directory.
        String marker = StateNames.installed(all.manifest().applied().index());
        if (why.isPresent()) drop();
        else disk.directory(incomingName()).create(marker, 0).close();
        return why;
    }

    /** Durably makes the finished snapshot the live state. Leaves the replaced store open. */
    public Store install(Bytes snapshot) throws IOException {
        pending(snapshot);
        InvariantViolation.require(finished.isPresent(), "%s is not finished", snapshot);
        InvariantViolation.require(replaced.isEmpty(), "the state before is not retired");
        Store store = finished.get();
        disk.directory(incomingName()).syncDirectory();
        mark(liveNumber + 1);
        replaced = Optional.of(live);
        live = store;
        liveNumber++;
        incoming = Optional.empty();
        finished = Optional.empty();
        return store;
    }

    /**
     * Writes one file of a snapshot. It throws if that file is one that must be intact, and is not.
     */
    public interface FileSource {
        void writeTo(SnapshotFile file, DiskFile to, boolean mustBeIntact) throws IOException;
    }

    /**
     * Fills the live state, which must be new, with a snapshot's rows but not its history. The
     * store's own checksums and the digest protect the rows that are read, so a file of rows may be
     * damaged elsewhere. Returns what is wrong with those rows.
     */
    public Optional<String> fillWithoutHistory(Manifest manifest, FileSource source)
            throws IOException {
        String scratch = StateNames.checkpoint(0);
        try {
            for (SnapshotFile file : manifest.files()) {
                try (DiskFile to = disk.directory(scratch).create(file.name(), 0)) {
                    source.writeTo(file, to, !stores.isImmutable(file.name()));
                }
            }
            try (Store saved = stores.openReadOnly(scratch)) {
                if (!LiveRowCopy.copy(saved, live)) return Optional.of(NOT_WRITABLE);
            }
        } catch (StoreDamagedException damaged) {
            return Optional.of(damaged.getMessage());
        } finally {
            disk.deleteDirectory(scratch);
        }
        String marker = StateNames.installed(manifest.applied().index());
        Disk directory = disk.directory(StateNames.state(liveNumber));
        directory.create(marker, 0).close();
        directory.syncDirectory();
        return kind.whyCorrupt(live, manifest);
    }

    /** Closes and deletes the state that was replaced. */
    public void retire() throws IOException {
        if (replaced.isEmpty()) return;
        replaced.get().close();
        replaced = Optional.empty();
        IncomingSnapshot.removeHashNames(disk.directory(StateNames.state(liveNumber)));
        disk.deleteDirectory(StateNames.state(liveNumber - 1));
        disk.root().delete(StateNames.mark(liveNumber - 1));
        disk.root().syncDirectory();
    }

    /** Deletes the received parts of a snapshot. */
    public void drop() throws IOException {
        closeIncoming();
        disk.deleteDirectory(incomingName());
        disk.root().syncDirectory();
    }

    private void closeIncoming() throws IOException {
        if (incoming.isPresent()) incoming.get().close();
        incoming = Optional.empty();
        finished.ifPresent(Store::close);
        finished = Optional.empty();
    }

    /** Closes everything without a flush. */
    @Override
    public void close() throws IOException {
        try {
            closeIncoming();
        } finally {
            replaced.ifPresent(Store::close);
            replaced = Optional.empty();
            live.close();
        }
    }
}
