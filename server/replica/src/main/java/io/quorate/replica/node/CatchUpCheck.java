package io.quorate.replica.node;

import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Replica;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.node.StartupGate.Progress;

import java.util.List;
import java.util.function.Consumer;

/**
 * Checks whether a replica has caught up since its start. A consensus replica has caught up once it
 * serves a linearizable read, which shows that it has applied all earlier commits.
 */
public final class CatchUpCheck implements ReadCallback {

    private final Replica replica;
    private final EngineView engineView;
    private final Consumer<ReplicaInput> mailbox;
    private boolean isReading;
    private boolean hasServed;

    public CatchUpCheck(Replica replica, EngineView engineView, Consumer<ReplicaInput> mailbox) {
        this.replica = replica;
        this.engineView = engineView;
        this.mailbox = mailbox;
    }

    /**
     * How far the replica has caught up. Call this repeatedly: if a leader is known, a call starts
     * a linearizable read, and the replica counts as caught up once such a read succeeds.
     */
    public Progress progress() {
        if (hasServed) return Progress.CAUGHT_UP;
        if (engineView.leader().isEmpty() || replica.isDiverged()) return Progress.UNAVAILABLE;
        if (!isReading) {
            isReading = true;
            mailbox.accept(new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, this));
        }
        boolean hasNoBetterPeer = engineView.leads() && replica.health() == ReplicaHealth.CORRUPT;
        return hasNoBetterPeer ? Progress.UNAVAILABLE : Progress.BEHIND;
    }

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        hasServed = true;
    }

    @Override
    public void failed(Failure failure) {
        isReading = false;
    }

    /**
     * The catch-up progress of a quorum keyspace's replica. It has caught up once it counts toward
     * read and write quorums and has its peers' writes.
     *
     * @param hasSpace false if the disk is full, in which case waiting would not help
     */
    public static Progress of(RingStatus ring, boolean hasSpace) {
        Progress progress = of(ring);
        return progress == Progress.BEHIND && !hasSpace ? Progress.UNAVAILABLE : progress;
    }

    private static Progress of(RingStatus ring) {
        if (ring.awaitsRecovery()) return Progress.UNAVAILABLE;
        List<RingStatus.Peer> peers = ring.peers();
        long reporting = peers.stream().filter(peer -> peer.condition().isPresent()).count();
        return switch (ring.condition()) {
            case OUTSIDE, LEAVING -> Progress.CAUGHT_UP;
            case SERVING -> {
                // If a row is too large to merge, this replica stays behind until a client resolves
                // the row's siblings. So waiting for it to catch up would not help.
                boolean isStuck = ring.counts().get(RingStatus.Count.ROWS_TOO_LARGE) > 0;
                if (peers.stream().anyMatch(RingStatus.Peer::isAhead)) {
                    yield isStuck ? Progress.UNAVAILABLE : Progress.BEHIND;
                }
                yield reporting > 0 || peers.isEmpty() ? Progress.CAUGHT_UP : Progress.UNAVAILABLE;
            }
            case JOINING, DAMAGED -> {
                // A replica lists no peers while it replays its journal. So if the list is empty,
                // assume that there is a peer to catch up from.
                boolean hasSource =
                        peers.isEmpty() || peers.stream().anyMatch(CatchUpCheck::serves);
                yield hasSource && reporting == peers.size()
                        ? Progress.BEHIND
                        : Progress.UNAVAILABLE;
            }
        };
    }

    private static boolean serves(RingStatus.Peer peer) {
        return peer.condition().filter(ReplicaCondition.SERVING::equals).isPresent();
    }
}
