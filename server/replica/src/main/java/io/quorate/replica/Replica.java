package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.Timed;
import io.quorate.core.access.Accounts;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LeadershipCheck;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.InFlightStats;
import io.quorate.replica.api.ReadBarrier;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.api.SiteStatus;
import io.quorate.replica.digest.CorruptionChecker;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.digest.DigestMessage;
import io.quorate.replica.history.AutoCompactor;
import io.quorate.replica.history.HistoryPurger;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.read.ReadQueue;
import io.quorate.replica.read.ReadServer;
import io.quorate.replica.read.SingleMemberReads;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotEvent;
import io.quorate.replica.snapshot.SnapshotMessage;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * This node's replica of one consensus group. In each turn (event loop iteration) it drives the
 * consensus engine, the state machine and all waiting requests. It is confined to one loop, never
 * blocks and is not reentrant.
 */
public final class Replica implements GroupReplica {

    /** The apply backlog above which a member reports itself as lagging, and too slow to lead. */
    private static final long BEHIND_ENTRIES = 10_000;

    private final GroupId group;
    private final GroupId log;
    private final ReplicaLinks links;
    private final Engine engine;
    private final EngineView engineView;
    private final KeyValueMachine state;
    private final ReplicaPorts ports;

    private final VersionUpgrader versionUpgrader;
    private final HistoryIdProposer historyIds;
    private final LogTimeProposer logTime;
    private final RightsProposer rights;
    private final ReadServer readServer;
    private final SingleMemberReads singleMemberReads;
    private final ProposalQueue writes;
    private final ReadQueue reads;
    private final PendingChanges changes = new PendingChanges();
    private final ApplyDelay applyDelay;
    private final Applier applier;
    private final JournalTrimmer trimmer;
    private final HistoryPurger historyPurger;
    private final SnapshotCoordinator snapshots;
    private final LeaderHealth leaderHealth;
    private final HealthReports health;
    private final DivergenceResolver divergence;
    private final CorruptionChecker corruptionChecker;
    private final AdmissionControl admission;
    private final DeferredSends deferredSends = new DeferredSends();
    private final List<Timed> timed;

    private final LogPageReader logPages = new LogPageReader(this::execute);
    private final DurableCommit durableCommit;
    private SiteStatus site;
    private Members connected;
    private boolean isNew;
    private boolean isInstalling;
    private boolean isCommitAwaited;
    private boolean allowsLeadershipChecks;
    private long timedOutTerm;
    private long nowNanos;

    /**
     * The version of the users and roles when this replica last requested a flush of the store.
     * Each newer version triggers a flush, so that a restart cannot bring back older permissions.
     */
    private long durableRights;

    private long durableEpoch;

    /** {@code self} is this replica's id in the group. */
    public Replica(
            NodeId self,
            GroupId group,
            Engine engine,
            KeyValueMachine state,
            ReplicaPorts ports,
            ReplicaLimits limits,
            NodeQuotas quotas) {
        this.group = group;
        this.log = group.logOf(self);
        this.links = new ReplicaLinks(group, self, ports.outbox());
        this.engine = engine;
        this.engineView = engine.view();
        this.state = state;
        this.ports = ports;
        this.durableCommit = new DurableCommit(engineView.commitIndex());
        this.site = SiteStatus.plain(self.node());
        this.isNew = !group.isFirst() && engineView.round() == 0;
        this.versionUpgrader = new VersionUpgrader(engineView, state);
        this.historyIds = new HistoryIdProposer(self, engineView, state);
        this.logTime = new LogTimeProposer(engineView, state);
        this.rights = new RightsProposer(engineView, state);
        this.durableRights = state.accounts().version();
        this.durableEpoch = state.epoch();
        this.readServer = new ReadServer(engineView, state, this::sendToLeader);
        this.singleMemberReads = new SingleMemberReads(engineView);
        this.writes =
                new ProposalQueue(engineView, state, quotas.leases(), logTime, ports.observer());
        this.historyPurger = new HistoryPurger(state, ports.states()::read, limits.history());
        this.reads = new ReadQueue(readServer, ports.observer());
        // Group 1 always applies committed entries at once, because it holds the list of
        // keyspaces, and the other groups wait for that list.
        this.applyDelay = new ApplyDelay(group.isFirst() ? () -> true : this::isStateNeeded);
        this.applier = new Applier(state, limits, applyDelay, reads::awaitsUnlock);
        this.snapshots =
                new SnapshotCoordinator(
                        ports.states(), limits.snapshots(), quotas, engine, new SnapshotActions());
        this.trimmer = new JournalTrimmer(log, ports.journal(), ports.flusher(), limits, snapshots);
        this.corruptionChecker =
                new CorruptionChecker(
                        self,
                        engineView,
                        state,
                        ports.states(),
                        limits.digests(),
                        quotas.scrubs(),
                        quotas.scans(),
                        new CorruptionActions());
        this.leaderHealth = new LeaderHealth(corruptionChecker::isHealthy);
        this.admission =
                new AdmissionControl(engineView, leaderHealth, applier, corruptionChecker, state);
        this.health = new HealthReports(self, engineView, links::send);
        this.divergence =
                new DivergenceResolver(
                        self, engineView, state, writes, changes, health, this::step);
        var autoCompactor = new AutoCompactor(state, limits.history().retention());
        var leaderTasks =
                new LeaderTasks(
                        state,
                        writes,
                        admission,
                        versionUpgrader,
                        historyIds,
                        autoCompactor,
                        logTime);
        this.timed =
                List.of(
                        reads,
                        snapshots,
                        corruptionChecker,
                        writes,
                        leaderTasks,
                        historyPurger,
                        health,
                        divergence);
        corruptionChecker.begin();
    }

    @Override
    public void refuse(ReplicaInput.Request request) {
        admission.refuse(request);
    }

    /** The replica's current status, as a copy that any thread may read. */
    public ReplicaStatus status() {
        return new ReplicaStatus(
                engine.status(),
                state.applied().index(),
                state.revision(),
                requestsInFlight(),
                historyPurger.status(),
                inFlightStats());
    }

    private InFlightStats inFlightStats() {
        return new InFlightStats(
                reads.size(),
                reads.sessionsWaiting(),
                reads.sessionWaits(),
                ports.watches().size(),
                ports.watches().behind(),
                snapshots.sending(),
                snapshots.receiving(),
                corruptionChecker.scrubber().bytes());
    }

    @Override
    public long wakeNanos() {
        var alarm = new Alarm(nowNanos);
        alarm.at(engine.wakeNanos());
        for (Timed part : timed) part.arm(alarm);
        ports.watches().arm(alarm, isFed());
        if (mayApply()) applier.arm(alarm);
        return alarm.nanos();
    }

    @Override
    public boolean leads() {
        return engine.view().leads();
    }

    @Override
    public long timedOutTerm() {
        return timedOutTerm;
    }

    /** Excludes a process pause from lease expiry, since no client could renew a lease in it. */
    @Override
    public void wasPaused() {
        logTime.skipPause();
    }

    @Override
    public void setTimeoutSlack(long now, long slackNanos) {
        nowNanos = now;
        step(new Input.TimeoutSlack(slackNanos));
    }

    @Override
    public boolean mayLead(NodeId member) {
        return health.of(engineView.members().idOn(member)).mayLead();
    }

    /** This replica's health as of its last event loop iteration. Call only on the event loop. */
    public ReplicaHealth health() {
        return health.own();
    }

    /** Whether the store is damaged or the state is wrong. Call only on the event loop. */
    public boolean isCorrupt() {
        return !corruptionChecker.isHealthy();
    }

    /** Whether this node or a peer found that replicas diverged. Call only on the event loop. */
    public boolean isDiverged() {
        return corruptionChecker.isDiverged() || health.isDivergenceReported();
    }

    @Override
    public boolean isStateTrusted() {
        return isStateUsable() && !corruptionChecker.isDiverged();
    }

    @Override
    public boolean isStateChosen() {
        return isStateUsable() && divergence.isOwnStateChosen();
    }

    private boolean isStateUsable() {
        return corruptionChecker.isHealthy() && state.epoch() >= site.epoch();
    }

    @Override
    public void follow(SiteStatus next) {
        if (site.fence().isEmpty() && next.fence().isPresent()) {
            reads.refuseAll(next.fence().get());
            writes.abandon(new Failure.OutcomeUnknown("this member was fenced"));
        }
        if (next.isIsolated()) snapshots.stopReceiving();
        site = next;
        admission.follow(next);
        logTime.setPaused(next.fence().isPresent());
    }

    @Override
    public long durableCommit() {
        return durableCommit.index();
    }

    @Override
    public boolean isIntact() {
        return corruptionChecker.isHealthy() && engineView.role() != EngineStatus.Role.MENDING;
    }

    @Override
    public boolean isFrozen() {
        long commitIndex = engineView.commitIndex();
        return site.isIsolated()
                && !leads()
                && !snapshots.isReceiving()
                && durableCommit.isIdle()
                && durableCommit.index() >= commitIndex
                && state.applied().index() == commitIndex;
    }

    @Override
    public List<Entry> pollLog(long from, long to) {
        return logPages.poll(from, to);
    }

    @Override
    public int requestsInFlight() {
        return writes.size() + reads.size() + changes.size();
    }

    /**
     * Runs one event loop iteration. Handles all inputs in order, and passes their proposals and
     * reads to the engine in a batch. Then carries out the engine's effects, applies committed
     * entries and responds.
     */
    @Override
    public void turn(long now, Queue<ReplicaInput> inputs) {
        nowNanos = now;
        applier.turnBegins();
        if (mustNotLead()) updateHealth();
        corruptionChecker.checkStore();
        if (isNew) step(new Input.GroupCreated());
        isNew = false;
        allowLeadershipChecks();
        if (!engineView.leads()) leaderHealth.follows(nowNanos);
        ports.watches().tick(nowNanos, isFed());
        for (ReplicaInput next = inputs.poll(); next != null; next = inputs.poll()) {
            try {
                handle(next);
            } catch (StoreDamagedException damaged) {
                corruptionChecker.checkStore();
            }
        }
        Optional<Failure> whyNotWrite = admission.whyNotWrite();
        if (whyNotWrite.isPresent()) writes.refuseWaiting(whyNotWrite.get());
        else rights.proposeIfDue(writes);
        writes.propose(nowNanos, admission.whyNotPropose()).ifPresent(this::step);
        reads.requestReadIndex(nowNanos).ifPresent(ticket -> step(new Input.Read(ticket)));
        step(new Input.TurnEnds());
        connect();
        apply();
        if (corruptionChecker.isDiverged()) snapshots.stopWithheld();
        updateHealth();
        singleMemberReads.turnEnds();
        long applied = state.applied().index();
        boolean readsGoFirst =
                leaderHealth.isStalled() && singleMemberReads.hasAllVisibleEntries(applied);
        reads.applied(nowNanos, readsGoFirst ? Long.MAX_VALUE : applied);
        // A follower with a stalled disk cannot catch up, so let another member serve its reads.
        if (leaderHealth.isDiskStalled() && !engineView.leads()) {
            reads.refuseAll(new Failure.DiskStalled());
        }
        logTime.update(nowNanos);
        corruptionChecker.turnEnds(nowNanos);
        ports.watches().turnEnds(engineView.round());
        ports.outbox().flush();
    }

    private void allowLeadershipChecks() {
        if (allowsLeadershipChecks) return;
        allowsLeadershipChecks = state.clusterVersion() >= ClusterVersion.WITH_LEADERSHIP_CHECKS;
        if (allowsLeadershipChecks) step(new Input.AllowLeadershipChecks());
    }

    /** Answers a leadership check, or drops the response to one that a quorum has confirmed. */
    @Override
    public boolean handleAtOnce(NodeId from, PeerMessage message) {
        if (!links.hasNodeId()) return false;
        if (message instanceof LeadershipCheck.Response late)
            return !engineView.awaitsReadRound(late.round());
        if (!(message instanceof LeadershipCheck.Request check)) return false;
        confirm(from, check);
        return true;
    }

    private void confirm(NodeId leader, LeadershipCheck.Request check) {
        if (!check.isConfirmedBy(engineView, leader)) return;
        links.send(leader, new LeadershipCheck.Response(check.term(), check.round()));
    }

    /** Tells the outbox of a changed membership, so that it connects to the current members. */
    private void connect() {
        Members now = engineView.members();
        if (now.equals(connected)) return;
        connected = now;
        links.setMembers(now).forEach(this::peerConnected);
    }

    private void peerConnected(ReplicaInput.PeerConnected met) {
        versionUpgrader.connected(met);
        historyIds.connected(met);
        health.connected(met);
        step(new Input.NodeIdentified(met.node(), met.incarnation()));
    }

    private void peerClosed(NodeId peer) {
        versionUpgrader.disconnected(peer);
        health.disconnected(peer);
        step(new Input.ConnectionClosed(peer));
    }

    private void handle(ReplicaInput input) {

        switch (input) {
            case ReplicaInput.Write write -> write(write);
            case ReplicaInput.TxnStep(ReplicaInput.Write step) -> write(step);
            case ReplicaInput.ReadRequest read -> {
                if (applyDelay.end()) apply();
                Optional<Failure> error = admission.whyNot(read);
                if (error.isPresent()) read.callback().failed(error.get());
                else reads.submit(nowNanos, read);
            }
            case ReplicaInput.Tick _ -> tick();
            case ReplicaInput.FromPeer peer ->
                    links.receive(peer.from(), peer.message(), this::receive);
            case ReplicaInput.PeerConnected met ->
                    links.connected(met).forEach(this::peerConnected);
            case ReplicaInput.PeerClosed closed ->
                    links.closed(closed.peer()).forEach(this::peerClosed);
            case ReplicaInput.Persisted persisted -> {
                durableCommit.persisted(persisted.ticket());
                deferredSends.durable(persisted.ticket(), this::send);
                step(new Input.Persisted(persisted.ticket()));
            }
            case ReplicaInput.Fetched page when page.ticket() == LogPageReader.TICKET ->
                    logPages.fetched(page.entries());
            case ReplicaInput.Fetched fetched ->
                    step(new Input.Fetched(fetched.ticket(), fetched.entries()));
            case ReplicaInput.JournalSpace space -> {
                leaderHealth.spaceChanged(nowNanos, space.hasSpace());
                trimmer.spaceChanged(space.hasSpace());
                if (space.hasSpace()) corruptionChecker.scrubber().resume();
                else corruptionChecker.scrubber().pause();
            }
            case ReplicaInput.DiskStall stall -> leaderHealth.diskStallChanged(stall);
            case ReplicaInput.Drain _ -> leaderHealth.stopping();
            case ReplicaInput.JournalBacklog old -> trimmer.trimBacklog(old.backlog());
            case ReplicaInput.Flushed flushed -> trimmer.flushed(flushed.durableApplied());
            case ReplicaInput.Stop _ -> stop();
            case ReplicaInput.Accepted _ -> {
                if (engineView.round() == 0) step(new Input.GroupCreated());
            }
            case ReplicaInput.Change change ->
                    admission.admit(
                            change, target -> step(changes.reconfigure(target, change.callback())));
            case ReplicaInput.Transfer(Optional<NodeId> to, ChangeCallback callback) ->
                    transfer(
                            new ReplicaInput.Transfer(
                                    to.map(engineView.members()::idOn), callback));
            case ReplicaInput.FromSnapshotStore stored ->
                    snapshots.handle(nowNanos, stored.callback());
            case ReplicaInput.Scrubbed of ->
                    corruptionChecker.scrubber().read(nowNanos, of.scan(), of.progress());
            case ReplicaInput.CheckDigests check ->
                    corruptionChecker.awaitComparison(
                            status -> check.callback().accept(status, readServer.position()));
            case ReplicaInput.HistoryRead read -> historyPurger.onPageRead(read.page());
            case ReplicaInput.RightsUpdate(Accounts accounts) -> rights.update(accounts);
            case ReplicaInput.FromWatch of -> ports.watches().handle(of.signal());
            case ReplicaInput.ForRing other -> other.discard();
        }
    }

    private void receive(NodeId from, PeerMessage received) {
        switch (received) {
            case SnapshotMessage.Needed _
                    when corruptionChecker.isDiverged() -> {} // This node's state may be wrong.
            case SnapshotMessage _ when site.isIsolated() -> {}
            case SnapshotMessage.Offer(Manifest offered)
                    when corruptionChecker.isHealthy()
                            && snapshots.asksNeighbours(nowNanos, from, offered) -> {}
            case SnapshotMessage message -> {
                snapshots.receive(nowNanos, from, message);
                // A snapshot that the member refuses may have a damaged file of this node's store.
                if (message instanceof SnapshotMessage.Ended ended
                        && ended.outcome() == SnapshotMessage.Outcome.FAILED)
                    ports.states().verify();
            }
            case DigestMessage message -> corruptionChecker.receive(from, message);
            case ReplicaHealth.Report report -> health.receive(nowNanos, from, report.health());
            case LeadershipCheck.Request check -> confirm(from, check);
            case ReadBarrier barrier -> writes.enqueue(nowNanos, barrier);
            case PeerMessage message -> {
                corruptionChecker.heardFrom(from);
                step(new Input.Received(from, message));
            }
        }
    }

    private void write(ReplicaInput.Write write) {
        Optional<Failure> error = admission.whyNot(write);
        if (error.isPresent()) write.callback().failed(error.get());
        else writes.enqueue(write);
    }

    private void sendToLeader(ReadBarrier barrier) {
        if (engineView.leads()) writes.enqueue(nowNanos, barrier);
        else engineView.leader().ifPresent(leader -> links.send(leader, barrier));
    }

    private void transfer(ReplicaInput.Transfer transfer) {
        updateHealth();
        Optional<NodeId> unhealthy = transfer.to().filter(to -> !health.mayTakeOver(to));
        if (engineView.leads() && unhealthy.isPresent() && !unhealthy.equals(engineView.leader())) {
            NodeId to = unhealthy.get();
            transfer.refuse(new Failure.UnhealthyTransferee(to, health.of(to)));
        } else if (divergence.isChoice(transfer)) {
            divergence.choose(transfer);
        } else {
            step(changes.transfer(transfer));
        }
    }

    private void updateHealth() {
        ReplicaHealth own = leaderHealth.problem(nowNanos).orElseGet(this::healthOfState);
        health.update(nowNanos, own, mustNotLead()).ifPresent(this::step);
    }

    /**
     * Whether new writes can reach this replica: it has a leader, is not fenced off, and keeps up.
     */
    private boolean isFed() {
        return engineView.leader().isPresent() && site.fence().isEmpty() && !isHeldBackByDisk();
    }

    /**
     * Whether this replica is a follower whose full or hung disk keeps it from applying entries.
     */
    private boolean isHeldBackByDisk() {
        return (leaderHealth.isDiskStalled() || !leaderHealth.hasSpace())
                && !engineView.leads()
                && state.applied().index() < engineView.commitIndex();
    }

    /**
     * Whether this node must not campaign because a standby site is being promoted. True while the
     * promotion isolates the node from its group. Also true until the node's log has the new
     * membership, because the old membership lists voters that no longer count.
     */
    private boolean mustNotLead() {
        return site.isIsolated() || engineView.members().epoch() < site.epoch();
    }

    private ReplicaHealth healthOfState() {
        long unapplied = engineView.commitIndex() - state.applied().index();
        if (snapshots.isReceiving() || unapplied > BEHIND_ENTRIES) return ReplicaHealth.BEHIND;
        return corruptionChecker.isDiverged() ? ReplicaHealth.DIVIDED : ReplicaHealth.FIT;
    }

    private void tick() {
        updateHealth();
        step(new Input.Tick());
        if (engineView.leads()) transferIfUnhealthy();
        for (Timed part : timed) part.tick(nowNanos);
    }

    /**
     * Transfers the leadership if this node cannot do its work. Nobody waits for the result. No
     * caller waits for space on the disk either, since there may be no member to take over.
     */
    private void transferIfUnhealthy() {
        leaderHealth.leads(nowNanos, engineView.commitIndex(), engineView.lastIndex());
        if (leaderHealth.isStuckWithoutSpace() && writes.size() > 0)
            writes.abandon(new Failure.OutcomeUnknown("the leader's disk is full"));
        if (!health.hasHealthyPeer()) return;
        switch (leaderHealth.next(nowNanos, engineView.round())) {
            case LEAD_ON -> {}
            case HAND_OVER -> step(changes.internalTransfer(Optional.empty()));
            case RESIGN -> step(new Input.Resign());
        }
    }

    private void step(Input input) {
        for (Effect effect : engine.step(nowNanos, input)) execute(effect);
    }

    private void execute(Effect effect) {
        switch (effect) {
            case Effect.Send send -> links.send(send.to(), send.message());
            case Effect.SendOnceDurable deferred -> deferredSends.add(deferred, this::send);
            case Effect.Persist persist -> {
                durableCommit.submitted(persist);
                ports.journal().submit(new Request.Persist(log, persist));
            }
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
            case Effect.FetchEntries fetch -> ports.journal().submit(new Request.Fetch(log, fetch));
            case Effect.SendSnapshot send -> snapshots.begin(nowNanos, send.to());
            case Effect.Released released -> trimmer.released(released.index());
            case Effect.Note(Event event) -> {
                if (event instanceof Event.CampaignBegan(long term, String why)
                        && why.equals(Event.CampaignBegan.TIMED_OUT)) timedOutTerm = term;
                ports.observer().event(event);
            }
        }
    }

    private void send(Effect.SendOnceDurable deferred) {
        links.send(deferred.to(), deferred.message());
    }

    /** Applies committed entries, a limited amount at a time so as not to delay heartbeats. */
    private void apply() {
        while (mayApply() && applier.isDue(nowNanos)) {
            long epoch = state.epoch();
            Optional<Integer> count = applier.applyBatch(nowNanos, this::applied);
            if (count.isEmpty() && state.damage().isPresent()) break;
            if (count.isEmpty()) {
                leaderHealth.stalled(nowNanos);
                ports.observer().storeStalled();
                return;
            }
            leaderHealth.applied();
            if (state.epoch() == epoch) ports.watches().applied();
            else ports.watches().installed();
            reads.retryLocked();
            flushRightsAndEpoch();
            ports.observer().applied(count.get(), state.applied().index());
            step(new Input.Applied(state.applied().index()));
        }
        if (isCommitAwaited && engineView.leads()) step(new Input.AnnounceCommit());
        isCommitAwaited = false;
        corruptionChecker.checkStore();
        if (corruptionChecker.awaitsReplacement() && applier.abandon())
            step(new Input.StateDiscarded());
    }

    /**
     * Flushes the store of group 1, after a permission change or a recovery. If the node restarts
     * without a majority, quorum keyspaces check permissions against the flushed state alone, so a
     * revoked permission could come back. And damage to the journal could undo the recovery, and
     * bring the removed members back.
     */
    private void flushRightsAndEpoch() {
        if (!group.isFirst()) return;
        if (state.accounts().version() == durableRights && state.epoch() == durableEpoch) return;
        durableRights = state.accounts().version();
        durableEpoch = state.epoch();
        trimmer.flushSoon(state.applied().index());
    }

    private boolean isStateNeeded() {
        return engineView.leads() || requestsInFlight() > 0 || ports.watches().size() > 0;
    }

    private boolean mayApply() {
        return !applier.isIdle() && !isInstalling && !corruptionChecker.awaitsReplacement();
    }

    private void applied(Entry entry, Outcome outcome) {
        trimmer.applied(entry);
        writes.applied(entry, outcome, readServer.position());
        if (entry.kind() != Entry.Kind.COMMAND) return;
        corruptionChecker.applied(entry.index(), entry.payload());
        isCommitAwaited |= CommandCodec.isAwaitedByOtherGroups(entry.payload());
    }

    private final class SnapshotActions implements SnapshotCoordinator.Owner {

        @Override
        public void send(NodeId to, SnapshotMessage message) {
            links.send(to, message);
        }

        @Override
        public void event(SnapshotEvent event) {
            ports.observer().snapshot(event);
        }

        @Override
        public boolean areFarTogether(NodeId one, NodeId other) {
            return site.areFarTogether(one, other);
        }

        @Override
        public void ended(NodeId to, Optional<LogId> base) {
            snapshots.ended(to, base);
            step(new Input.SnapshotEnded(to, base));
        }

        @Override
        public void installing() {
            isInstalling = true;
        }

        /**
         * Switches to the snapshot's state. The entries that it covers are not applied here, so
         * their waiting writes fail with an unknown outcome.
         */
        @Override
        public void installed(Manifest manifest, Store store) {
            isInstalling = false;
            leaderHealth.applied();
            state.switchStore(store);
            corruptionChecker.installed();
            ports.watches().cleared();
            reads.retryLocked();
            ports.watches().installed();
            historyPurger.installed();
            applier.skipTo(manifest.applied().index());
            trimmer.installed(manifest.applied());
            abandon(new Failure.OutcomeUnknown("a snapshot has replaced this member's data"));
            Members members = state.members().orElse(Members.NONE);
            step(new Input.SnapshotInstalled(state.applied(), members));
        }

        /**
         * The index that an incoming snapshot must exceed: the commit index, or the applied index
         * if the state is corrupt and awaits replacement.
         */
        @Override
        public long commitIndex() {
            return corruptionChecker.awaitsReplacement()
                    ? replacedIndex()
                    : engineView.commitIndex();
        }

        @Override
        public boolean mayComeFrom(NodeId member) {
            return corruptionChecker.mayComeFrom(member);
        }

        @Override
        public OptionalLong sendableIndex() {
            return corruptionChecker.isHealthy()
                    ? OptionalLong.of(state.applied().index())
                    : OptionalLong.empty();
        }

        @Override
        public boolean isWithheldFrom(NodeId member) {
            return divergence.withholdsStateFrom(member);
        }

        @Override
        public long releasedIndex() {
            return trimmer.releasedIndex();
        }

        @Override
        public ReplicaHealth healthOf(NodeId member) {
            return health.of(member);
        }

        @Override
        public SiteStatus site() {
            return site;
        }
    }

    private final class CorruptionActions implements CorruptionChecker.Owner {

        @Override
        public void send(NodeId to, DigestMessage message) {
            links.send(to, message);
        }

        @Override
        public void propose(Bytes command, Runnable onDone) {
            writes.enqueue(command, onDone);
        }

        @Override
        public void requestState(NodeId member) {
            snapshots.requestState(member, replacedIndex());
        }

        @Override
        public long initialSnapshotIndex() {
            return ports.states().initialSnapshotIndex();
        }

        @Override
        public boolean isReceiving() {
            return snapshots.isReceiving();
        }

        /** Stops serving until the state, which seems corrupt, is replaced or found intact. */
        @Override
        public void quarantined() {

            reads.refuseAll(new Failure.StateCorrupt());
            ports.watches().quarantined();
            snapshots.stopSending();
            abandon(new Failure.OutcomeUnknown("this member's data is wrong"));
        }

        @Override
        public void cleared() {
            ports.watches().cleared();
        }

        @Override
        public void event(DigestEvent event) {
            ports.observer().digest(event);
        }
    }

    /** The index that a snapshot must exceed to replace a corrupt state, and to meet the log. */
    private long replacedIndex() {
        return Math.max(state.applied().index(), ports.states().releasedAtStart() - 1);
    }

    private void abandon(Failure failure) {
        writes.abandon(failure);
        changes.abandonMemberships(failure);
    }

    private void stop() {
        admission.stop();
        corruptionChecker.stop();
        ports.watches().stop();
        reads.refuseAll(new Failure.ShuttingDown());
        abandon(new Failure.OutcomeUnknown("this member is stopping"));
        changes.abandonAll(new Failure.OutcomeUnknown("this member is stopping"));
    }
}
