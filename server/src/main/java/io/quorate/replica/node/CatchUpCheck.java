package io.quorate.replica.node;

import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.RingStatus;
import io.quorate.core.engine.Bearings;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Replica;
import io.quorate.replica.ReplicaHealth;
import io.quorate.replica.Standing;
import io.quorate.replica.node.StartupGate.Progress;

import java.util.List;
import java.util.function.Consumer;

/**
 * Finds out whether a replica has caught up since its start. In a consensus group it has once it
 * has served a linearizable read, because it has then applied all that was committed before.
 */
public final class CatchUpCheck implements ReadAnswer {

    private final Replica replica;
    private final Bearings bearings;
    private final Consumer<Arrival> mailbox;
    private boolean isReading;
    private boolean hasServed;

    public CatchUpCheck(Replica replica, Bearings bearings, Consumer<Arrival> mailbox) {
        this.replica = replica;
        this.bearings = bearings;
        this.mailbox = mailbox;
    }

    /** The progress in the group. Begins a read if one could succeed, so call again later. */
    public Progress progress() {
        if (hasServed) return Progress.CAUGHT_UP;
        if (bearings.leader().isEmpty() || replica.isDivided()) return Progress.UNAVAILABLE;
        if (!isReading) {
            isReading = true;
            mailbox.accept(new Arrival.Read(Arrival.Level.LINEARIZABLE, this));
        }
        boolean hasNoBetterPeer = bearings.leads() && replica.health() == ReplicaHealth.CORRUPT;
        return hasNoBetterPeer ? Progress.UNAVAILABLE : Progress.BEHIND;
    }

    @Override
    public void serve(KeyValueMachine state, Standing standing) {
        hasServed = true;
    }

    @Override
    public void failed(Failure failure) {
        isReading = false;
    }

    /**
     * The progress in a ring: a replica must count toward R and W, and have its peers' writes.
     *
     * @param hasRoom false on a full disk, which fetches no rows however long the node waits
     */
    public static Progress of(RingStatus ring, boolean hasRoom) {
        Progress progress = of(ring);
        return progress == Progress.BEHIND && !hasRoom ? Progress.UNAVAILABLE : progress;
    }

    private static Progress of(RingStatus ring) {
        List<RingStatus.Peer> peers = ring.peers();
        long heard = peers.stream().filter(peer -> peer.condition().isPresent()).count();
        return switch (ring.condition()) {
            case OUTSIDE, LEAVING -> Progress.CAUGHT_UP;
            case SERVING -> {
                // A row that is too large to merge stays missing until a client resolves it.
                boolean isStuck = ring.counts().get(RingStatus.Count.ROWS_TOO_LARGE) > 0;
                if (peers.stream().anyMatch(RingStatus.Peer::isAhead)) {
                    yield isStuck ? Progress.UNAVAILABLE : Progress.BEHIND;
                }
                yield heard > 0 || peers.isEmpty() ? Progress.CAUGHT_UP : Progress.UNAVAILABLE;
            }
            case JOINING, DAMAGED -> {
                // It has no peers while it replays its journal.
                boolean hasSource =
                        peers.isEmpty() || peers.stream().anyMatch(CatchUpCheck::serves);
                yield hasSource && heard == peers.size() ? Progress.BEHIND : Progress.UNAVAILABLE;
            }
        };
    }

    private static boolean serves(RingStatus.Peer peer) {
        return peer.condition().filter(Condition.SERVING::equals).isPresent();
    }
}
