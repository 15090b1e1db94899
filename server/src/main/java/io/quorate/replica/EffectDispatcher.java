package io.quorate.replica;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.Failure;
import io.quorate.replica.read.ReadQueue;
import io.quorate.replica.read.ReadServer;

import java.util.Optional;

/** Dispatches each effect of an engine to the port or the part of the replica that executes it. */
record EffectDispatcher(
        GroupId group,
        EngineView engineView,
        ReplicaPorts ports,
        DeferredSends deferredSends,
        Applier applier,
        ProposalQueue writes,
        ReadQueue reads,
        PendingChanges changes,
        ReadServer readServer,
        SnapshotCoordinator snapshots,
        JournalTrimmer trimmer) {

    void execute(long nowNanos, Effect effect) {
        switch (effect) {
            case Effect.Send send -> ports.outbox().send(group, send.to(), send.message());
            case Effect.SendOnceDurable deferred -> deferredSends.add(deferred, this::send);
            case Effect.Persist persist -> ports.journal().persist(group, persist);
            case Effect.Apply apply -> applier.commit(apply.entries());
            case Effect.Placed placed -> writes.accepted(placed.first(), placed.requests());
            case Effect.LeadershipEnded _ -> {
                writes.leadershipEnded(nowNanos);
                changes.abandonMemberships(new Failure.OutcomeUnknown("the leader stepped down"));
            }
            case Effect.RefuseProposals refuse ->
                    writes.refused(refuse.requests(), Failure.of(refuse.refusal()));
            case Effect.Reconfigured done ->
                    changes.done(done.request(), readServer.position(), engineView.leader());
            case Effect.Transferred done ->
                    changes.done(done.request(), readServer.position(), Optional.of(done.leader()));
            case Effect.RefuseRequest refuse ->
                    changes.refused(refuse.request(), Failure.of(refuse.refusal()));
            case Effect.ServeRead serve -> reads.confirmed(serve.ticket(), serve.index());
            case Effect.RefuseRead refuse ->
                    reads.refused(refuse.ticket(), Failure.of(refuse.refusal()));
            case Effect.FetchEntries fetch -> ports.journal().fetch(group, fetch);
            case Effect.SendSnapshot send -> snapshots.begin(nowNanos, send.to());
            case Effect.Released released -> trimmer.released(released.index());
            case Effect.Note note -> ports.observer().event(note.event());
        }
    }

    /** Sends the messages that have waited for a ticket. */
    void durable(long ticket) {
        deferredSends.durable(ticket, this::send);
    }

    private void send(Effect.SendOnceDurable deferred) {
        ports.outbox().send(group, deferred.to(), deferred.message());
    }
}
