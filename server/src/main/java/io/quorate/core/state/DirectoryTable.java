package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Objection;
import io.quorate.core.command.Outcome;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.Members;
import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.function.LongSupplier;

/**
 * The {@link Directory} of group 1. It has a row in META once a member has a zone, or a keyspace lives outside group 1. Such a keyspace is in the {@link KeyspaceTable} too, without keys, so that names and
 * numbers stay unique.
 */
final class DirectoryTable implements StateTable {

    static final Bytes KEY = Bytes.utf8("g");

    private final LiveDigest digest;
    private final KeyspaceTable keyspaces;
    private Directory committed;
    private Directory pending;

    DirectoryTable(Store store, LiveDigest digest, KeyspaceTable keyspaces) {
        this.digest = digest;
        this.keyspaces = keyspaces;
        committed = store.get(Family.META, KEY).map(Directory::decode).orElse(Directory.EMPTY);
        begin();
    }

    /** The directory after the last batch. */
    Directory committed() {
        return committed;
    }

    Outcome create(Command.CreateHome command, LongSupplier nextRevision) {
        if (pending.isFull() && !keyspaces.isTaken(command.keyspace().name())) {
            return new Outcome.Refused(new Objection.TooManyGroups(Directory.HOMES_MAX));
        }
        Outcome outcome = keyspaces.create(command.keyspace(), nextRevision);
        if (outcome instanceof Outcome.OfKeyspace created) {
            pending = pending.with(created.keyspace(), command.route());
        }
        return outcome;
    }

    Outcome change(Command.ChangeRing command, Members cluster) {
        pending = pending.after(command, cluster);
        return new Outcome.Nothing();
    }

    Outcome set(Command.SetZones command) {
        pending = pending.in(command.zones());
        return new Outcome.Nothing();
    }

    /** Deletes a keyspace, and its location if it has one. */
    Outcome delete(Command.DeleteKeyspace command, LongSupplier nextRevision) {
        pending = pending.without(command.keyspace());
        return keyspaces.delete(command, nextRevision);
    }

    @Override
    public void begin() {
        pending = committed;
    }

    @Override
    public void write(StoreBatch batch) {
        if (pending.edition() != committed.edition()) digest.put(batch, KEY, pending.encode());
    }

    @Override
    public void commit() {
        committed = pending;
    }
}
