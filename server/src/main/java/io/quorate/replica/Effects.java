package io.quorate.replica;

import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.GroupId;

import java.util.Optional;

/** Dispatches each effect of an engine to the port or the part of the replica that executes it. */
record Effects(
        GroupId group,
        Bearings bearings,
        ReplicaPorts ports,
        Promises promises,
        Applying applying,
        Proposing writes,
        Reads reads,
        PendingChanges changes,
        Serving serving,
        Snapshotting snapshots,
        Compaction compaction) {

    void carryOut(long nowNanos, Effect effect) {
        switch (effect) {
            case Effect.Send send -> ports.outbox().send(group, send.to(), send.message());
            case Effect.SendOnceDurable promise -> promises.add(promise, this::send);
            case Effect.Persist persist -> ports.durability().persist(group, persist);
            case Effect.Apply apply -> applying.commit(apply.entries());
            case Effect.Placed placed -> writes.accepted(placed.first(), placed.requests());
            case Effect.LeadershipEnded _ -> {
                writes.leadershipEnded(nowNanos);
                changes.abandonMemberships(new Failure.OutcomeUnknown("the leader stepped down"));
            }
            case Effect.RefuseProposals refuse ->
                    writes.refused(refuse.requests(), Failure.of(refuse.refusal()));
            case Effect.Reconfigured done ->
                    changes.done(done.request(), serving.standing(), bearings.leader());
            case Effect.Transferred done ->
                    changes.done(done.request(), serving.standing(), Optional.of(done.leader()));
            case Effect.RefuseRequest refuse ->
                    changes.refused(refuse.request(), Failure.of(refuse.refusal()));
            case Effect.ServeRead serve -> reads.confirmed(serve.ticket(), serve.index());
            case Effect.RefuseRead refuse ->
                    reads.refused(refuse.ticket(), Failure.of(refuse.refusal()));
            case Effect.FetchEntries fetch -> ports.durability().fetch(group, fetch);
            case Effect.SendSnapshot send -> snapshots.begin(nowNanos, send.to());
            case Effect.Released released -> compaction.released(released.index());
            case Effect.Note note -> ports.observer().event(note.event());
        }
    }

    /** Sends the messages that have waited for a ticket. */
    void durable(long ticket) {
        promises.durable(ticket, this::send);
    }

    private void send(Effect.SendOnceDurable promise) {
        ports.outbox().send(group, promise.to(), promise.message());
    }
}
