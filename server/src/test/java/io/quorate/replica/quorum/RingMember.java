package io.quorate.replica.quorum;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Clock;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Ledger;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.dynamo.RingStatus;
import io.quorate.core.dynamo.Rows;
import io.quorate.core.store.Store;

import java.util.Optional;
import java.util.function.Consumer;

/** One node as the checks and the clients of a ring see it, whichever simulator runs it. */
public abstract class RingMember {

    private static final long FIRST_WALL_MILLIS = 1_798_000_000_000L;

    final NodeId id;
    long wallAheadMillis;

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
    protected abstract Optional<QuorumResident> resident();

    /** Sends a client's call to this node. Exactly one reply follows. */
    protected abstract void call(Call call, Consumer<Reply> then);

    public final long wallMillis() {
        return FIRST_WALL_MILLIS + view.time.millis() + wallAheadMillis;
    }

    /** Its disk has less than it had. To start it again takes an operator a minute. */
    public final void lostData() {
        losses++;
        hasLostData = true;
        wallAheadMillis += 60_000;
    }

    final RingStatus status() {
        return resident().orElseThrow().status();
    }

    public final boolean serves() {
        return resident().isPresent() && status().condition() == Condition.SERVING;
    }

    final long count(RingStatus.Count what) {
        return status().counts().get(what);
    }

    final RingStore rows() {
        return new RingStore(store(), RingLimits.defaults());
    }

    final Clock clock() {
        return rows().ledger().orElseGet(() -> Ledger.first(view.ring, id)).clock();
    }

    /** The stored row of a key, unless it is corrupt. */
    final Optional<Row> row(Bytes key) {
        try {
            return Optional.of(rows().row(key));
        } catch (Rows.Rotten rotten) {
            return Optional.empty();
        }
    }

    @Override
    public final String toString() {
        return id.name();
    }
}
