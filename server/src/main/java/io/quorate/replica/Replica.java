package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.Timed;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.Target;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.Store;
import io.quorate.replica.digest.DigestMessage;
import io.quorate.replica.digest.Digests;
import io.quorate.replica.history.Keeping;
import io.quorate.replica.history.PageRead;
import io.quorate.replica.history.Removal;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotMessage;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * One group's replica on this node. It drives the engine, the state machine and all waiting
 * requests in turns. One loop owns it. It never blocks and never calls itself.
 */
public final class Replica implements Resident {

    /** A member with more committed entries than this to apply would be slow to begin leading. */
    private static final long BEHIND_ENTRIES = 10_000;

    private final Engine engine;
    private final Bearings bearings;
    private final KeyValueMachine state;
    private final ReplicaPorts ports;

    private final Raising raising;
    private final Clocking clocking;
    private final Serving serving;
    private final Solitude solitude;
    private final Proposing writes;
    private final Reads reads;
    private final PendingChanges changes = new PendingChanges();
    private final Lingering lingering;
    private final Applying applying;
    private final Compaction compaction;
    private final Removal removal;
    private final Snapshotting snapshots;
    private final Fitness fitness = new Fitness();
    private final HealthReports health;
    private final Division division;
    private final Digests digests;
    private final Admission admission;
    private final Effects effects;
    private final List<Timed> timed;

    private Members connected;
    private boolean isNew;
    private boolean isInstalling;
    private long nowNanos;

    public Replica(
            NodeId self,
            GroupId group,
            Engine engine,
            KeyValueMachine state,
            ReplicaPorts ports,
            Limits limits,
            Rates rates) {
        this.engine = engine;
        this.bearings = engine.bearings();
        this.state = state;
        this.ports = ports;
        this.isNew = !group.isFirst() && bearings.round() == 0;
        this.raising = new Raising(bearings, state);
        this.clocking = new Clocking(bearings, state);
        this.serving = new Serving(bearings, state);
        this.solitude = new Solitude(bearings);
        this.writes = new Proposing(state, rates.leases(), clocking, ports.observer());
        this.removal = new Removal(state, ports.history(), limits.history());
        this.reads = new Reads(serving, ports.observer());
        // The node's other groups wait for the directory in group 1.
        this.lingering = new Lingering(group.isFirst() ? () -> true : this::isStateNeeded);
        this.applying = new Applying(state, limits, lingering);
        this.snapshots =
                new Snapshotting(group, ports, limits, rates, engine, this.new Snapshotted());
        this.compaction =
                new Compaction(group, ports.durability(), ports.flusher(), limits, snapshots);
        var judged =
                new Judged(group, ports, writes, snapshots, state, this::conceal, this::reveal);
        this.digests =
                new Digests(
                        self,
                        bearings,
                        state,
                        ports.scrubbing(),
                        limits.digests(),
                        rates.scrubs(),
                        rates.scans(),
                        judged);
        this.admission = new Admission(bearings, fitness, applying, digests);
        this.effects =
                new Effects(
                        group,
                        bearings,
                        ports,
                        new Promises(),
                        applying,
                        writes,
                        reads,
                        changes,
                        serving,
                        snapshots,
                        compaction);
        this.health =
                new HealthReports(
                        self, bearings, (to, report) -> ports.outbox().send(group, to, report));
        this.division = new Division(self, bearings, state, writes, changes, health, this::step);
        var keeping = new Keeping(state, limits.history().keep());
        var upkeep = new Upkeep(state, writes, admission, raising, keeping, clocking);
        this.timed = List.of(reads, snapshots, digests, writes, upkeep, removal, health, division);
        digests.begin();
    }

    @Override
    public void refuse(Arrival.Request request) {
        admission.refuse(request);
    }

    /** The replica's current status, as a copy that any thread may read. */
    public ReplicaStatus status() {
        return new ReplicaStatus(
                engine.status(),
                state.applied().index(),
                state.revision(),
                requestsInFlight(),
                removal.status(),
                inFlightStats());
    }

    private Underway inFlightStats() {
        return new Underway(
                reads.size(),
                reads.sessionsWaiting(),
                reads.sessionWaits(),
                ports.watches().size(),
                ports.watches().behind(),
                snapshots.sending(),
                snapshots.receiving(),
                digests.scrubBytes());
    }

    @Override
    public long wakeNanos() {
        var alarm = new Alarm(nowNanos);
        alarm.at(engine.wakeNanos());
        for (Timed part : timed) part.arm(alarm);
        ports.watches().arm(alarm, bearings.leader().isPresent());
        if (mayApply()) applying.arm(alarm);
        return alarm.nanos();
    }

    @Override
    public boolean leads() {
        return engine.bearings().leads();
    }

    @Override
    public boolean mayLead(NodeId member) {
        return health.of(member).mayLead();
    }

    /** This replica's health after its last turn. On the loop. */
    public ReplicaHealth health() {
        return health.own();
    }

    /** Whether the group's states have diverged, as this node or another member has found. On the loop. */
    public boolean isDivided() {
        return digests.isDivided() || health.isDivisionReported();
    }

    @Override
    public int requestsInFlight() {
        return writes.size() + reads.size() + changes.size();
    }

    /**
     * Runs one turn. The replica handles all inputs in order, and gives the turn's proposals and
     * reads to the engine together. Then it carries out the engine's effects, applies committed
     * entries and responds to their callers.
     */
    @Override
    public void turn(long now, Queue<Arrival> arrivals) {
        nowNanos = now;
        applying.turnBegins();
        if (isNew) step(new Input.Founded());
        isNew = false;
        if (!bearings.leads()) fitness.follows(nowNanos);
        ports.watches().tick(nowNanos, bearings.leader().isPresent());
        for (Arrival next = arrivals.poll(); next != null; next = arrivals.poll()) {
            raising.hear(next);
            take(next);
        }
        writes.propose(nowNanos, admission.whyNotPropose()).ifPresent(this::step);
        reads.ask(nowNanos).ifPresent(ticket -> step(new Input.Read(ticket)));
        step(new Input.TurnEnds());
        connect();
        apply();
        if (digests.isDivided()) snapshots.stopWithheld();
        updateHealth();
        solitude.turnEnds();
        long applied = state.applied().index();
        boolean readsGoFirst = fitness.isStalled() && solitude.hasAllThatWasShown(applied);
        reads.applied(readsGoFirst ? Long.MAX_VALUE : applied);
        // Such a follower cannot catch up, and any other member can respond.
        if (fitness.isDiskStalled() && !bearings.leads()) {
            reads.refuseAll(new Failure.DiskStalled());
        }
        clocking.look(nowNanos);
        digests.turnEnds(nowNanos);
        ports.watches().turnEnds(bearings.round());
        ports.outbox().flush();
    }

    /** Connects this node to the current members. */
    private void connect() {
        Members now = bearings.members();
        if (now.equals(connected)) return;
        connected = now;
        ports.outbox().connect(now);
    }

    private void take(Arrival arrival) {
        switch (arrival) {
            case Arrival.Write write -> {
                Optional<Failure> obstacle = admission.whyNotWrite();
                if (obstacle.isPresent()) write.answer().failed(obstacle.get());
                else writes.gather(write);
            }
            case Arrival.Reading read -> {
                if (lingering.end()) apply();
                Optional<Failure> obstacle = admission.whyNotRead();
                if (obstacle.isPresent()) read.answer().failed(obstacle.get());
                else reads.take(nowNanos, read);
            }
            case Arrival.Change change -> change(change);
            case Arrival.Transfer transfer -> transfer(transfer);
            case Arrival.Tick _ -> tick();
            case Arrival.FromPeer peer -> {
                switch (peer.message()) {
                    case SnapshotMessage.Needed _ when digests.isDivided() -> {} // It may be wrong.
                    case SnapshotMessage message ->
                            snapshots.receive(nowNanos, peer.from(), message);
                    case DigestMessage message -> digests.receive(peer.from(), message);
                    case ReplicaHealth.Report(ReplicaHealth its) ->
                            health.receive(nowNanos, peer.from(), its);
                    case PeerMessage message -> step(new Input.Received(peer.from(), message));
                }
            }
            case Arrival.FromShelf shelf -> snapshots.take(nowNanos, shelf.answer());
            case Arrival.Scrubbed of -> digests.read(nowNanos, of.scan(), of.progress());
            case Arrival.AskDigests ask ->
                    digests.ask(status -> ask.answer().compared(status, serving.standing()));
            case Arrival.Met met -> {
                health.connected(met);
                step(new Input.Met(met.node(), met.incarnation()));
            }
            case Arrival.HistoryRead(PageRead read) -> removal.take(read);
            case Arrival.OfWatch of -> ports.watches().take(of.signal());
            case Arrival.PeerClosed closed -> {
                health.disconnected(closed.peer());
                step(new Input.ConnectionClosed(closed.peer()));
            }
            case Arrival.Liveness _ -> {} // Engines have their own timeouts.
            case Arrival.Persisted persisted -> {
                effects.durable(persisted.ticket());
                step(new Input.Persisted(persisted.ticket()));
            }
            case Arrival.Fetched fetched ->
                    step(new Input.Fetched(fetched.ticket(), fetched.entries()));
            case Arrival.JournalRoom room -> {
                fitness.room(nowNanos, room.hasRoom());
                compaction.room(room.hasRoom());
                if (room.hasRoom()) digests.resumeScrubs();
                else digests.pauseScrubs();
            }
            case Arrival.DiskStall stall -> fitness.disk(stall);
            case Arrival.Drain _ -> fitness.stopping();
            case Arrival.JournalBacklog old -> compaction.catchUp(old.backlog());
            case Arrival.Flushed flushed -> compaction.flushed(flushed.durableApplied());
            case Arrival.RingCall call -> call.refuse(new Failure.NoState());
            case Arrival.AroundRing _ -> {}
            case Arrival.Stop _ -> stop();
        }
    }

    /** Decides on the change within this step, because its meaning depends on the current members. */
    private void change(Arrival.Change change) {
        switch (admission.judge(change.change())) {
            case Admission.Ruling.No(Failure why) -> change.answer().failed(why);
            case Admission.Ruling.Try(Target target) ->
                    step(changes.reconfigure(target, change.answer()));
        }
    }

    private void transfer(Arrival.Transfer transfer) {
        updateHealth();
        Optional<NodeId> unfit =
                transfer.to()
                        .filter(to -> !mayLead(to) && !bearings.leader().equals(transfer.to()));
        if (bearings.leads() && unfit.isPresent()) {
            transfer.answer().failed(new Failure.UnfitLeader(unfit.get(), health.of(unfit.get())));
        } else if (division.isChoice(transfer)) {
            division.choose(transfer);
        } else {
            step(changes.transfer(transfer));
        }
    }

    private void updateHealth() {
        health.update(nowNanos, fitness.trouble(nowNanos).orElseGet(this::healthOfState))
                .ifPresent(this::step);
    }

    private ReplicaHealth healthOfState() {
        long unapplied = bearings.commitIndex() - state.applied().index();
        if (snapshots.isReceiving() || unapplied > BEHIND_ENTRIES) return ReplicaHealth.BEHIND;
        return digests.isDivided() ? ReplicaHealth.DIVIDED : ReplicaHealth.FIT;
    }

    private void tick() {
        updateHealth();
        step(new Input.Tick());
        if (bearings.leads()) handOverIfUnfit();
        for (Timed part : timed) part.tick(nowNanos);
    }

    /** Transfers the leadership if this node cannot do its work. Nobody waits for the result. */
    private void handOverIfUnfit() {
        fitness.leads(nowNanos, bearings.commitIndex(), bearings.lastIndex());
        if (!health.hasFitPeer()) return;
        switch (fitness.next(nowNanos, bearings.round())) {
            case LEAD_ON -> {}
            case HAND_OVER -> step(changes.handOver());
            case RESIGN -> step(new Input.Resign());
        }
    }

    private void step(Input input) {
        for (Effect effect : engine.step(nowNanos, input)) effects.carryOut(nowNanos, effect);
    }

    /**
     * Leaves entries beyond the limit of a turn to the next one, so that heartbeats can leave in
     * between.
     */
    private void apply() {
        while (mayApply() && applying.isDue(nowNanos)) {
            Optional<Integer> count = applying.applyBatch(nowNanos, this::applied);
            if (count.isEmpty()) {
                fitness.stalled(nowNanos);
                ports.observer().storeStalled();
                return;
            }
            fitness.applied();
            ports.watches().applied();
            ports.observer().applied(count.get(), state.applied().index());
            step(new Input.Applied(state.applied().index()));
        }
        if (digests.isGivenUp() && applying.giveUp()) step(new Input.StateGivenUp());
    }

    private boolean isStateNeeded() {
        return bearings.leads() || requestsInFlight() > 0 || ports.watches().size() > 0;
    }

    private boolean mayApply() {
        return !applying.isIdle() && !isInstalling && !digests.isGivenUp();
    }

    private void applied(Entry entry, Outcome outcome) {
        compaction.applied(entry);
        writes.applied(entry, outcome, serving.standing());
        if (entry.kind() == Entry.Kind.COMMAND) digests.applied(entry.index(), entry.payload());
    }

    /** What the replica does for a snapshot. */
    private final class Snapshotted implements Snapshotting.Owner {

        @Override
        public void snapshotEnded(NodeId to, Optional<LogId> base) {
            step(new Input.SnapshotEnded(to, base));
        }

        @Override
        public void snapshotInstalling() {
            isInstalling = true;
        }

        /**
         * Continues with the snapshot's state. Entries that it contains are not applied again, so
         * the outcome of their writes is unknown to callers here.
         */
        @Override
        public void snapshotInstalled(Manifest manifest, Store store) {
            isInstalling = false;
            fitness.applied();
            state.moveTo(store);
            digests.installed();
            reveal();
            ports.watches().installed();
            removal.installed();
            applying.skipTo(manifest.applied().index());
            compaction.installed(manifest.applied());
            abandon(new Failure.OutcomeUnknown("a snapshot has replaced this member's data"));
            Members members = state.members().orElse(Members.NONE);
            step(new Input.SnapshotInstalled(state.applied(), members));
        }

        /** A snapshot that ends after the current state may replace it, even a quarantined one. */
        @Override
        public long commitIndex() {
            return digests.isGivenUp() ? state.applied().index() : bearings.commitIndex();
        }

        @Override
        public boolean mayComeFrom(NodeId member) {
            return digests.mayComeFrom(member);
        }

        @Override
        public OptionalLong givenUpTo() {
            return digests.isSound()
                    ? OptionalLong.of(state.applied().index())
                    : OptionalLong.empty();
        }

        @Override
        public boolean isWithheldFrom(NodeId member) {
            return division.withholdsStateFrom(member);
        }

        @Override
        public long releasedIndex() {
            return compaction.releasedIndex();
        }
    }

    /** Quarantines the state: it is not served until it is replaced or found healthy. */
    private void conceal() {
        fitness.unsound();
        reads.refuseAll(new Failure.StateUnsound());
        ports.watches().condemned();
        snapshots.stopSending();
        abandon(new Failure.OutcomeUnknown("this member's data is wrong"));
    }

    private void reveal() {
        fitness.sound();
        ports.watches().acquitted();
    }

    private void abandon(Failure failure) {
        writes.abandon(failure);
        changes.abandonMemberships(failure);
    }

    private void stop() {
        admission.stop();
        digests.stop();
        ports.watches().stop();
        reads.refuseAll(new Failure.ShuttingDown());
        abandon(new Failure.OutcomeUnknown("this member is stopping"));
        changes.abandonAll(new Failure.OutcomeUnknown("this member is stopping"));
    }
}
