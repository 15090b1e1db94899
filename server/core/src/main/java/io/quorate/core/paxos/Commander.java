package io.quorate.core.paxos;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.paxos.slot.Configuration;
import io.quorate.core.paxos.slot.UnappliedBytes;
import io.quorate.core.paxos.synod.Synod;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Phase 2 of one ballot, for many slots at once (the commanders of "Paxos Made Moderately
 * Complex"). Acceptors accept the slots in any order, and each slot may be chosen by a different
 * quorum.
 *
 * <p>A membership entry is a barrier (a "stop sign"). It is proposed only when all lower slots are
 * chosen. No higher slot is proposed until the entry is chosen. Choosing it needs two write
 * quorums: one of the old voters and one of the new voters. By accepting the entry, those new
 * voters also promise this ballot, and so block all lower ballots. So the ballot that first
 * proposed the membership may continue without another phase 1.
 */
final class Commander {

    private record OwnVotes(long last, long ticket) {}

    final long round;
    private final Roles roles;
    private final Learner learner;
    private final ProgressTracker peers;

    /** Values that were assigned a slot, but are not proposed yet. */
    private final ArrayDeque<Entry> waiting = new ArrayDeque<>();

    private final UnappliedBytes window = new UnappliedBytes();
    private final ArrayDeque<OwnVotes> writing = new ArrayDeque<>();
    private Optional<Configuration> stopSign = Optional.empty();
    private long placed;
    private long proposed;
    private long acceptedHere;

    Commander(Roles roles, ProgressTracker peers, long round) {
        this.roles = roles;
        this.peers = peers;
        this.round = round;
        learner = roles.learner();
        placed = learner.learned();
        proposed = placed;
    }

    /** The last slot that has a value in this ballot. */
    long placed() {
        return placed;
    }

    /** The last slot whose value may be sent to acceptors. */
    long proposed() {
        return proposed;
    }

    /** The proposed but unchosen membership entry, if any. Later slots wait until it is chosen. */
    Optional<Configuration> stopSign() {
        return stopSign;
    }

    long unappliedBytes() {
        window.removeThrough(roles.applyQueue().applied());
        return window.bytes();
    }

    /** Queues a value to be proposed in the next free slot, the one after {@link #placed}. */
    void place(Entry value) {
        placed = value.index();
        waiting.add(value);
        window.add(value);
        if (value.kind() == Entry.Kind.MEMBERSHIP) stopSign = Optional.of(Configuration.of(value));
    }

    /**
     * Phase 2a: proposes the queued values, in slots up to {@code limit}. The local acceptor
     * accepts the values first. They are then sent from its log to the other acceptors.
     */
    void propose(long limit) {
        long last = Math.min(limit, stopSign.map(this::lastBefore).orElse(placed));
        if (proposed >= last) return;
        var values = new ArrayList<Entry>();
        for (; proposed < last; proposed++) values.add(waiting.remove());
        roles.acceptor().accept(values);
        writing.add(new OwnVotes(proposed, roles.storage().ticket()));
    }

    private long lastBefore(Configuration membership) {
        return learner.learned() + 1 < membership.slot()
                ? membership.slot() - 1
                : membership.slot();
    }

    /** Marks slots as chosen, in slot order, as far as a quorum has accepted them. */
    void countVotes() {
        while (!writing.isEmpty() && roles.storage().isDurable(writing.peek().ticket()))
            acceptedHere = writing.remove().last();
        while (learner.learned() < proposed) {
            long slot = learner.learned() + 1;
            var acceptedThrough = new TreeMap<NodeId, Long>();
            acceptedThrough.put(roles.context().self, acceptedHere);
            for (Progress peer : peers.all())
                acceptedThrough.put(peer.id, peer.inflight.acceptedFrom(slot));
            acceptedThrough.values().removeIf(last -> last < slot);
            if (!decide(acceptedThrough.keySet())) return;
            learner.learnAccepted(round, Collections.min(acceptedThrough.values()));
            InvariantViolation.require(
                    learner.learned() >= slot, "a leader lacks its own vote in slot %d", slot);
        }
        if (isAtStopSign()) {
            stopSign = Optional.empty();
            peers.followMembers();
        }
    }

    /** Whether these acceptors form the quorum that the next slot needs. */
    boolean decide(Set<NodeId> acceptors) {
        if (isAtStopSign() && !Synod.isChosen(stopSign.get().quorums(), acceptors)) return false;
        return Synod.isChosen(learner.quorums(), acceptors);
    }

    private boolean isAtStopSign() {
        return stopSign.isPresent() && stopSign.get().slot() == proposed;
    }
}
