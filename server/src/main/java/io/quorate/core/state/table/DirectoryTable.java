package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.directory.Directory;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.store.Store;

import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Stores the {@link Directory}, in which the metadata group (group 1) lists all other groups and
 * rings. The directory is one row in META. The row exists once a member has a zone, or a keyspace
 * lives outside group 1. Keyspaces outside group 1 are also listed in group 1's {@link
 * KeyspaceTable}, without their data, so that keyspace names and numbers stay unique.
 */
public final class DirectoryTable extends SingleRowTable<Directory> {

    public static final Bytes KEY = Bytes.utf8("g");

    private final KeyspaceTable keyspaces;

    public DirectoryTable(Store store, IncrementalDigest digest, KeyspaceTable keyspaces) {
        super(store, digest, KEY, Directory::decode, Directory::encode, Directory.EMPTY);
        this.keyspaces = keyspaces;
    }

    public Outcome create(Command.CreateRoutedKeyspace command, LongSupplier nextRevision) {
        OptionalInt limit = now().limitFor(command.route());
        if (limit.isPresent() && !keyspaces.isTaken(command.keyspace().name()))
            return new Outcome.Refused(new Rejection.TooManyGroups(limit.getAsInt()));
        Outcome outcome = keyspaces.create(command.keyspace(), nextRevision);
        if (outcome instanceof Outcome.OfKeyspace created) {
            set(now().with(created.keyspace(), command.route()));
        }
        return outcome;
    }

    /** Creates all partitions of a keyspace, or none. */
    public Outcome create(Command.CreatePartitionedKeyspace command, LongSupplier nextRevision) {
        if (!now().hasRoomFor(command.groups().size())
                && !keyspaces.isTaken(command.keyspace().name()))
            return new Outcome.Refused(
                    new Rejection.TooManyGroups(Directory.CLUSTER_LOCATIONS_MAX));
        Outcome outcome = keyspaces.create(command.keyspace(), nextRevision);
        if (outcome instanceof Outcome.OfKeyspace created)
            set(now().withPartitions(created.keyspace(), command.depth(), command.groups()));
        return outcome;
    }

    /** Alters a quorum keyspace, and its directory entry, where its replicas read its limits. */
    public Outcome alter(Command.AlterRing command, LongSupplier nextRevision) {
        Outcome outcome = keyspaces.alter(command.keyspace(), nextRevision);
        if (outcome instanceof Outcome.OfKeyspace altered)
            set(now().altered(altered.keyspace(), command.target()));
        return outcome;
    }

    /** Changes the keyspace directory, without raising the revision or returning a result. */
    public Outcome update(UnaryOperator<Directory> change) {
        set(change.apply(now()));
        return new Outcome.Nothing();
    }

    /** Deletes a keyspace. If it has a dedicated group or ring, removes that from the directory. */
    public Outcome delete(Command.DeleteKeyspace command, LongSupplier nextRevision) {
        set(now().without(command.keyspace()));
        return keyspaces.delete(command, nextRevision);
    }
}
