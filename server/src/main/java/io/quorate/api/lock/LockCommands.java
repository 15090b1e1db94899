package io.quorate.api.lock;

import io.quorate.call.GrpcErrors;
import io.quorate.call.Requests;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Fence;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Version;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Builds the state machine commands for locks and elections. Each command is safe to retry. */
final class LockCommands {

    /**
     * What {@link #enqueue} does if the queue entry already exists and already has the requested
     * value: keep the entry as it is, or write it again.
     */
    enum Existing {
        KEPT,
        REWRITTEN
    }

    private LockCommands() {}

    /**
     * The command that adds an entry for {@code lease} to a lock's queue, or finds the entry if
     * that lease is already queued. If {@code value} is absent, a new entry gets an empty value,
     * and an existing entry keeps its value.
     */
    static Command enqueue(LockQueue queue, long lease, Optional<Bytes> value, Existing existing) {
        Keys.One key = new Keys.One(queue.keyspace(), queue.key(lease));
        Bytes stored = value.orElse(Bytes.EMPTY);
        var put = new Command.Put(key.keyspace(), key.key(), stored, lease, Previous.LEFT_OUT);
        var read = new Query(key, 1, Query.Content.KEYS);
        List<Operation> ifEqual = existing == Existing.REWRITTEN ? List.of(put) : List.of();
        List<Operation> ifOther = value.isPresent() ? List.of(put) : List.of();
        var holds = new Compare(key, new Compare.Test.Value(Compare.Relation.EQUAL, stored));
        var byValue = new Command.Txn(List.of(holds), ifEqual, ifOther);
        var ifEntry = new Command.Txn(List.of(attached(key, lease)), List.of(byValue), List.of());
        List<Operation> again =
                ifEqual.isEmpty() && ifOther.isEmpty() ? List.of(read) : List.of(ifEntry, read);
        return new Command.Txn(List.of(created(key, 0)), List.of(put, read), again);
    }

    /**
     * The queue entry that an {@link #enqueue} command added or found. An entry is a key whose name
     * contains a lease id, and which is attached to that lease. Returns empty if the command found
     * a key of the right name that is not attached to the lease.
     */
    static Optional<Version> enqueued(Outcome outcome) {
        if (txn(outcome).results().getLast() instanceof Outcome.Read read) {
            KeyVersion live = read.found().getFirst();
            return LockQueue.isStillEntry(live.key(), live.version())
                    ? Optional.of(live.version())
                    : Optional.empty();
        }
        throw new InvariantViolation("a place in a queue came out as " + outcome);
    }

    /**
     * The command that removes an entry from a lock's queue, if the entry exists. The fencing token
     * {@code wireFence} identifies the entry. Throws a gRPC error if the token is invalid.
     *
     * @param modRevision if nonzero, the entry is removed only if this is its mod revision
     */
    static Command dequeue(int keyspace, io.quorate.v1.Fence wireFence, long modRevision) {
        if (modRevision < 0) throw GrpcErrors.invalid("mod_revision is over 2^63");
        Fence place = fence(keyspace, wireFence);
        var key = new Keys.One(place.keyspace(), place.key());
        var delete = new Command.Delete(key, Previous.LEFT_OUT);
        OptionalLong lease = LockQueue.lease(place.key());
        // Delete the key only if it is a real queue entry: its name contains a lease id, and the
        // key is attached to that lease. If the name has no lease id, force the transaction to fail
        // with two compares that contradict each other. One requires create revision 0. The other
        // requires the fencing token's create revision, which is at least 1.
        Compare isEntry = lease.isPresent() ? attached(key, lease.getAsLong()) : created(key, 0);
        var compares = new ArrayList<>(List.of(created(key, place.createRevision()), isEntry));
        if (modRevision != 0) compares.add(equal(key, Compare.Field.MOD_REVISION, modRevision));
        return new Command.Txn(compares, List.of(delete), List.of());
    }

    /** Whether {@link #dequeue} found the queue entry. */
    static boolean dequeued(Outcome outcome) {
        return txn(outcome).branch() == Outcome.Branch.SUCCESS;
    }

    /** Casts a lock command's outcome to a transaction's. Every lock command is a transaction. */
    static Outcome.Txn txn(Outcome outcome) {
        if (outcome instanceof Outcome.Txn txn) return txn;
        throw new InvariantViolation("a place in a queue came out as " + outcome);
    }

    /**
     * The command that changes the value of the queue entry that a fencing token identifies. Throws
     * a gRPC error if the token is invalid.
     */
    static Command proclaim(int keyspace, io.quorate.v1.Fence wireFence, Bytes value) {
        Fence place = fence(keyspace, wireFence);
        long lease = LockQueue.lease(place.key()).orElse(0);
        if (lease == 0) throw GrpcErrors.invalid("the fence's key belongs to no candidate");
        var put = new Command.Put(place.keyspace(), place.key(), value, lease, Previous.LEFT_OUT);
        // Write the key only if it is a real queue entry, that is, attached to the lease whose id
        // is in its name. Otherwise a user who is only permitted to lock could overwrite an
        // ordinary key whose name looks like an entry's.
        Compare isPlace = attached(new Keys.One(place.keyspace(), place.key()), lease);
        return new Command.Fenced(
                place, new Command.Txn(List.of(isPlace), List.of(put), List.of()));
    }

    /**
     * Turns a failed {@link #proclaim} transaction into a "stale fencing token" error, and returns
     * any other outcome unchanged.
     *
     * <p>A proclaim changes the value of an election leader's key. It fails if that key is no
     * longer attached to the leader's lease, because the leader then counts as having left the
     * election.
     */
    static Outcome refuseUnlessProclaimed(io.quorate.v1.Fence place, Outcome outcome) {
        return outcome instanceof Outcome.Txn txn && txn.branch() != Outcome.Branch.SUCCESS
                ? new Outcome.Refused(new Rejection.StaleFence(place.getCreateRevision(), 0))
                : outcome;
    }

    private static Fence fence(int keyspace, io.quorate.v1.Fence wireFence) {
        if (wireFence.getCreateRevision() < 1) {
            throw GrpcErrors.invalid("a fence's revision is 1 to 2^63 - 1");
        }
        return new Fence(
                keyspace, Requests.bytes(wireFence.getKey()), wireFence.getCreateRevision());
    }

    private static Compare created(Keys.One key, long revision) {
        return equal(key, Compare.Field.CREATE_REVISION, revision);
    }

    private static Compare attached(Keys.One key, long lease) {
        return equal(key, Compare.Field.LEASE, lease);
    }

    private static Compare equal(Keys.One key, Compare.Field field, long number) {
        return new Compare(key, new Compare.Test.Number(field, Compare.Relation.EQUAL, number));
    }
}
