package io.quorate.replica.standby;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Measures a standby replica's lag without comparing clocks across nodes. The probe notes the local
 * time and issues a linearizable read. The read index covers every write before the noted time.
 * Once the commit index on disk reaches the read index, the replica is current as of the noted
 * time. The commit index must be on disk, because below cluster version 10 a site promotion keeps
 * only durably committed entries.
 */
final class LagProbe implements ReadCallback {

    /** Limits the queue of lag measurements that wait for the disk, in case the disk hangs. */
    private static final int PENDING_MAX = 16;

    private record Reading(long askedNanos, long index) {}

    private final GroupReplica replica;
    private final ArrayDeque<Reading> pending = new ArrayDeque<>();
    private OptionalLong askedNanos = OptionalLong.empty();
    private OptionalLong asOfNanos = OptionalLong.empty();

    LagProbe(GroupReplica replica) {
        this.replica = replica;
    }

    /**
     * Returns the linearizable read that begins a lag measurement; empty if such a read is in
     * flight, or too many measurements are unfinished.
     */
    Optional<ReplicaInput> begin(long nowNanos) {
        settle();
        if (askedNanos.isPresent() || pending.size() >= PENDING_MAX) return Optional.empty();
        askedNanos = OptionalLong.of(nowNanos);
        return Optional.of(new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, this));
    }

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        pending.add(new Reading(askedNanos.orElseThrow(), state.applied().index()));
        askedNanos = OptionalLong.empty();
    }

    @Override
    public void failed(Failure failure) {
        askedNanos = OptionalLong.empty();
    }

    /** All writes acknowledged before this time are on this replica's disk; empty if unknown. */
    OptionalLong asOfNanos() {
        settle();
        return asOfNanos;
    }

    private void settle() {
        while (!pending.isEmpty() && pending.peek().index <= replica.durableCommit())
            asOfNanos = OptionalLong.of(pending.remove().askedNanos);
    }
}
