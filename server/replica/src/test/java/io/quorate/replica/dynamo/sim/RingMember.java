package io.quorate.replica.dynamo.sim;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;
import io.quorate.core.clock.ClockReading;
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

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One node as the checks and the clients of a ring see it, whichever simulator runs it. */
public abstract class RingMember {

    public final NodeId id;
    public long wallAheadMillis;

    /** How often it has lost data, or may have. */
    int losses;

    /** Whether one of these losses was certain. */
    boolean hasLostData;

    private final RingView<?> view;
    private Optional<MeasuredClocks> clocks = Optional.empty();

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

    /** The same, and runs {@code atNode} when the call arrives and when the node replies. */
    protected void call(RingRequest call, Runnable atNode, Consumer<RingReply> then) {
        atNode.run();
        call(
                call,
                reply -> {
                    atNode.run();
                    then.accept(reply);
                });
    }

    /** Whether its process would answer a ping of that node now. */
    protected abstract boolean answersPingOf(NodeId asker);

    /** Gives a new process its clock. With all features, that compares itself with the members'. */
    public final Supplier<ClockReading> measureClocks(BooleanSupplier isAlive) {
        var measured = new MeasuredClocks(view, this);
        clocks = Optional.of(measured);
        measured.start(isAlive);
        return measured::read;
    }

    public final long wallMillis() {
        return view.wallMillis() + wallAheadMillis;
    }

    /** The time by which its reads hide values. */
    final long correctedMillis() {
        return replica().isPresent() ? clocks.orElseThrow().read().correctedMillis() : wallMillis();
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

    public final boolean awaitsRecovery() {
        return replica().isPresent() && status().awaitsRecovery();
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

    /** What this replica still keeps, although a ring at rest would have cleaned it up. */
    final List<String> leftovers() {
        List<String> left = new ArrayList<>();
        if (!clock().listed().equals(DotSet.NONE) || status().changesBytes() != 0)
            left.add("changes");
        if (clock().seen().runCount() > view.ring.settings().copies() + 1) left.add("gaps");
        if (!rows().tombstones(Bytes.EMPTY).isEmpty()) left.add("tombstones");
        return left;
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
