package io.quorate.simulation;

import io.quorate.boot.BackupFiles;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.MemoryStates;
import io.quorate.replica.snapshot.StateShelf;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The state of one node at one moment, in the file that {@code kvctl snapshot save} would write.
 *
 * @param index the last entry that it contains
 */
record Backup(long index, Bytes file) {

    /** Saves the state of a node, even of one that lags or is cut off. Empty if it has none. */
    static Optional<Backup> of(SimulatedHost host) {
        if (!host.isUp() || host.storage().states(GroupId.FIRST).wasRotten())
            return Optional.empty();
        // A snapshot flushes its store. Taking it from a copy leaves the run as it is.
        var aside = new MemoryStates(0);
        try (StateShelf shelf = StateShelf.open(aside, aside)) {
            ((MemoryStore) shelf.live())
                    .copyFrom((MemoryStore) host.replica(GroupId.FIRST).orElseThrow().store());
            Optional<Manifest> taken = shelf.take();
            if (taken.isEmpty()) return Optional.empty();
            Bytes file = Bytes.wrap(BackupFiles.saved(shelf, taken.get()));
            return Optional.of(new Backup(taken.get().applied().index(), file));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Restores all first members, and then cuts their power. Returns the base of their logs. */
    long restore(Cluster cluster, World world) {
        long clusterId = world.randomness().of("cluster id").nextLong();
        var bases = new TreeSet<LogId>();
        for (SimulatedHost host : cluster.hosts()) {
            SimulatedStorage storage = host.storage();
            bases.add(
                    BackupFiles.restore(
                            file,
                            clusterId,
                            storage.states(GroupId.FIRST).files(),
                            storage.disk(),
                            world.swarm().journal()));
            storage.losePower();
        }
        InvariantViolation.require(bases.size() == 1, "restored members begin at %s", bases);
        return bases.first().index();
    }
}
