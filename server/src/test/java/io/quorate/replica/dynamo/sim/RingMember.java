package io.quorate.replica.dynamo.sim;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RowStore;
import io.quorate.core.store.Store;
import io.quorate.replica.dynamo.RingReplica;
import io.quorate.replica.dynamo.RingStore;

import java.util.Optional;
import java.util.function.Consumer;

/** One node as the checks and the clients of a ring see it, whichever simulator runs it. */
public abstract class RingMember {

    public final NodeId id;
    public long wallAheadMillis;

    /** How often it has lost data, or may have. */
    int losses;

    /** Whether one of these losses was certain. */
    boolean hasLostData;

    private final RingView<?> view;

    protected RingMember(RingView<?> view, NodeId id) {
        this.view = view;
        this.id = id;
    }

    /** The store that is in use, or what a crash has left of it. */
    protected abstract Store store();

    /** Empty while no process runs the ring. */
    protected abstract Optional<RingReplica> replica();

    /** Sends a client's call to this node. Exactly one reply follows. */
    protected abstract void call(RingRequest call, Consumer<RingReply> then);

    public final long wallMillis() {
        return view.wallMillis() + wallAheadMillis;
    }

    /** The time by which its reads hide values. */
    long correctedMillis() {
        return wallMillis();
    }

    /** Its disk has less than it had. To start it again takes an operator a minute. */
    public final void lostData() {
        losses++;
        hasLostData = true;
        if (view.hasAllFeatures) view.skippedMillis += 60_000;
        else wallAheadMillis += 60_000;
    }

    public final RingStatus status() {
        return replica().orElseThrow().status();
    }

    public final boolean serves() {
        return replica().isPresent() && status().condition() == ReplicaCondition.SERVING;
    }

    public final boolean givesSnapshots() {
        return replica().isPresent() && status().condition().givesSnapshots();
    }

    public final long count(RingStatus.Count what) {
        return status().counts().get(what);
    }

    public final RingStore rows() {
        return new RingStore(store(), RingLimits.defaults());
    }

    public final NodeClock clock() {
        return rows().metadata().orElseGet(() -> RingMetadata.initial(view.ring, id)).clock();
    }

    /** The stored row of a key, unless it is corrupt. */
    final Optional<Row> row(Bytes key) {
        try {
            return Optional.of(rows().row(key));
        } catch (RowStore.CorruptRowException corrupt) {
            return Optional.empty();
        }
    }

    @Override
    public final String toString() {
        return id.name();
    }
}
