package io.quorate.core.dynamo;

import io.quorate.core.Alarm;
import io.quorate.core.Machine;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.ClusterUpdate;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingEffect;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingInput;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RowStore;

import java.util.List;
import java.util.stream.Stream;

/**
 * The Dynamo protocol's state machine for one quorum keyspace on one member. The member need not be
 * a replica. This class only checks each message's ring version and dispatches inputs. Client
 * requests start at {@link RequestDispatcher}, and background work at {@link #tick}.
 */
public final class RingMachine implements Machine<RingInput, RingEffect> {

    private final RingContext ctx;
    private final RequestDispatcher dispatcher;
    private final ReadCoordinator readCoordinator;
    private final WriteForwarder forwarder;
    private final WriteCoordinator writeCoordinator;
    private final RowReplicator replicator;
    private final PeerRequestHandler peerRequests;
    private final DeltaSync deltaSync;
    private final ReplicaBootstrap bootstrap;
    private final RowScrubber scrubber;
    private final ClockGapCloser gapCloser;
    private final TombstonePruner pruner;
    private final RingChangeProposer changeProposer;
    private final HintedHandoff hintedHandoff;
    private final HintReplay hintReplay;
    private final ExpirySweeper sweeper;
    private final RepairCoordinator repairs;

    /**
     * @param metadata the stored metadata of the rows
     * @param seed differs at each start, so that responses meant for an earlier process match no
     *     request
     */
    public RingMachine(
            NodeId self,
            RingMetadata metadata,
            RowStore rows,
            RingLimits limits,
            RingMemory memory,
            long seed) {
        ctx =
                new RingContext(
                        self, metadata, rows, limits, memory, seed, this::receive, this::tick);
        replicator = new RowReplicator(ctx);
        readCoordinator = new ReadCoordinator(ctx, replicator);
        forwarder = new WriteForwarder(ctx);
        repairs = new RepairCoordinator(ctx);
        bootstrap = new ReplicaBootstrap(ctx);
        dispatcher = new RequestDispatcher(ctx, bootstrap, readCoordinator, forwarder, repairs);
        writeCoordinator = new WriteCoordinator(ctx, replicator);
        deltaSync = new DeltaSync(ctx);
        scrubber = new RowScrubber(ctx, bootstrap);
        peerRequests = new PeerRequestHandler(ctx, scrubber);
        gapCloser = new ClockGapCloser(ctx);
        pruner = new TombstonePruner(ctx);
        changeProposer = new RingChangeProposer(ctx, bootstrap);
        hintedHandoff = new HintedHandoff(ctx);
        hintReplay = new HintReplay(ctx, deltaSync);
        sweeper = new ExpirySweeper(ctx, writeCoordinator);
        ctx.timers.defer(ctx::scheduleTick);
    }

    @Override
    public List<RingEffect> step(long nowNanos, RingInput input) {
        ctx.timers.advanceTo(nowNanos);
        run(() -> handle(input));
        ctx.timers.runReady(this::run);
        return ctx.takeEffects();
    }

    /** Runs an action. A corrupt row aborts the action, and the affected request times out. */
    private void run(Runnable work) {
        try {
            work.run();
        } catch (RowStore.CorruptRowException corrupt) {
            scrubber.onCorruption(corrupt.getMessage());
        }
    }

    private void handle(RingInput input) {
        switch (input) {
            case RingInput.TurnBegins turn -> ctx.beginTurn(turn);
            case RingInput.ClientRequest(long ticket, RingRequest call) ->
                    dispatcher.handle(
                            call, reply -> ctx.emit(new RingEffect.Respond(ticket, reply)));
            case RingInput.Received(NodeId from, RingEnvelope envelope) -> receive(from, envelope);
            case RingInput.ClusterChanged(ClusterUpdate update) -> onClusterUpdate(update);
            case RingInput.PeerConnected() -> ctx.clockExchange.exchangeSoon();
            case RingInput.PeerSuspected(NodeId peer) -> ctx.peerSelector.suspect(peer);
            case RingInput.Persisted() -> {
                ctx.buffer.onDurable();
                ctx.scheduleTick();
                writeCoordinator.onClockAdvanced();
            }
            case RingInput.JournalSpace(boolean hasSpace) -> {
                ctx.hasSpace = hasSpace;
                ctx.scheduleTick();
            }
            case RingInput.DiskStall(boolean isStalled) -> ctx.isDiskStalled = isStalled;
            case RingInput.Drain() -> ctx.shutdown.begin();
            case RingInput.JournalHole() -> bootstrap.onDataLoss("its journal has lost entries");
            case RingInput.StoreSalvaged() -> scrubber.onCorruption("its store was damaged");
            case RingInput.TurnEnds() -> {
                ctx.timers.runDue(this::run);
                ctx.buffer.submitBatch();
            }
        }
    }

    private void onClusterUpdate(ClusterUpdate update) {
        switch (update) {
            case ClusterUpdate.RingChanged(Ring ring) -> adopt(ring);
            case ClusterUpdate.VersionChanged(int version) -> ctx.clusterVersion = version;
            case ClusterUpdate.Quota quota -> ctx.quota = quota;
            case ClusterUpdate.DownChanged(List<NodeId> down) -> ctx.peerSelector.setDown(down);
            case ClusterUpdate.MembersChanged(List<NodeId> members) -> {
                ctx.peerSelector.setMembers(members);
                changeProposer.reconcile();
            }
        }
    }

    private void adopt(Ring ring) {
        if (!ring.isNewerThan(ctx.ring())) return;
        Ring before = ctx.ring();
        ctx.buffer.change(ctx.buffer.metadata().withNewRing(ring, ctx.self));
        ctx.log("the ring is at " + ring);
        ctx.clockExchange.onRingChanged();
        changeProposer.onRingChanged();
        if (!ring.seatOf(ctx.self).equals(before.seatOf(ctx.self))) bootstrap.restart();
        if (!ring.settings().equals(before.settings())) readCoordinator.onSettingsChanged();
    }

    /** Deletes this member's rows to free disk space, after it was taken out of the ring. */
    private void dropRowsOfFormerSeat() {
        Ring ring = ctx.ring();
        boolean isDone =
                ring.isAltered()
                        && ctx.is(ReplicaCondition.OUTSIDE)
                        && ctx.peerSelector.members().contains(ctx.self)
                        && ring.matchesVoters(ctx.peerSelector.members());
        if (!isDone || ctx.buffer.clock().equals(NodeClock.NONE)) return;
        scrubber.cancel();
        ctx.buffer.clear();
        ctx.log("is no replica any more, and drops its rows");
    }

    /**
     * Dispatches a message, after comparing the sender's version of the ring (the replica set) with
     * this member's. If the versions differ, the two members exchange their rings. So members learn
     * of ring changes even without the cluster's keyspace directory.
     */
    private void receive(NodeId from, RingEnvelope envelope) {
        RingMessage message = envelope.message();
        int age = Long.compare(ctx.ring().version(), envelope.version());
        if (age > 0 || (age < 0 && !(message instanceof RingMessage.NewRing))) {
            ctx.send(from, new RingMessage.NewRing(ctx.ring()));
        }
        if (message instanceof RingMessage.Fenced && age > 0) return;
        if (message instanceof RingMessage.SameVersion && (age != 0 || !ctx.isRingDurable()))
            return;
        dispatch(from, message);
    }

    private void dispatch(NodeId from, RingMessage message) {
        switch (message) {
            case RingMessage.Coordinate write -> writeCoordinator.onCoordinate(from, write);
            case RingMessage.Coordinated response -> forwarder.onCoordinated(from, response);
            case RingMessage.Merge merge -> peerRequests.onMerge(from, merge);
            case RingMessage.Merged(long id) -> replicator.onMerged(from, id);
            case RingMessage.Fetch fetch -> peerRequests.onFetch(from, fetch);
            case RingMessage.Fetched response -> {
                if (!forwarder.onFetched(from, response.id()))
                    readCoordinator.onFetched(from, response);
            }
            case RingMessage.Declined(long id) -> {
                forwarder.onDeclined(from, id);
                readCoordinator.declined(from, id);
            }
            case RingMessage.Compare(ClockReport report) -> {
                onReport(from, report);
                ctx.send(from, new RingMessage.Compared(ctx.clockExchange.ownReport(from)));
                // A report from a node that holds no replica means that an operator has requested a
                // repair. So start anti-entropy without waiting for the next tick.
                if (report.condition() == ReplicaCondition.OUTSIDE)
                    ctx.clockExchange.exchangeSoon();
            }
            case RingMessage.Compared(ClockReport report) -> {
                onReport(from, report);
                repairs.onReport(from, report);
            }
            case RingMessage.Pull(DotSet wanted) -> peerRequests.onPull(from, wanted);
            case RingMessage.Missing missing -> deltaSync.onMissing(from, missing);
            case RingMessage.FullSyncRequest request -> {
                ctx.clockExchange.onPeerJoining(from);
                peerRequests.onFullSync(from, request);
            }
            case RingMessage.FullSyncResponse response -> bootstrap.onPage(response);
            case RingMessage.KeepHint hint -> hintedHandoff.store(from, hint);
            case RingMessage.HintKept(long id) -> replicator.onHintStored(from, id);
            case RingMessage.HintsWait() -> hintReplay.onHintsOffered(from);
            case RingMessage.TakeHints(List<Hint.Id> taken) -> hintedHandoff.deliver(from, taken);
            case RingMessage.Hints(List<Hint> hints) -> hintReplay.onHints(from, hints);
            case RingMessage.NewRing(Ring ring) -> adopt(ring);
            case RingMessage.Batch(List<RingMessage> all) -> all.forEach(it -> dispatch(from, it));
        }
    }

    private void onReport(NodeId from, ClockReport report) {
        ctx.clockExchange.onReport(from, report);
        bootstrap.onReport(from, report);
        bootstrap.reconcile();
        deltaSync.pullIfBehind();
    }

    /** Runs the background work. Each component with work left schedules another tick. */
    private void tick() {
        changeProposer.reconcile();
        bootstrap.reconcile();
        deltaSync.tick();
        scrubber.tick();
        gapCloser.tick();
        pruner.tick();
        hintedHandoff.tick();
        dropRowsOfFormerSeat();
        ctx.clockExchange.tick(
                Stream.concat(gapCloser.witnesses().stream(), changeProposer.newcomers().stream())
                        .toList());
        sweeper.tick();
    }

    /** Sets the alarm to the first timer, so that the event loop wakes even if no input arrives. */
    public void arm(Alarm alarm) {
        ctx.timers.arm(alarm);
    }

    /** Whether a graceful shutdown still has to wait for this ring. */
    public boolean isDraining() {
        return ctx.shutdown.isInProgress();
    }

    public Ring ring() {
        return ctx.ring();
    }

    public RingStatus status() {
        return RingStatus.of(
                ctx.buffer.durable(),
                ctx.condition(),
                bootstrap.awaitsRecovery(),
                ctx.clockExchange.status(),
                ctx.counts);
    }
}
