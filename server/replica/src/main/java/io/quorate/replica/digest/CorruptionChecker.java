package io.quorate.replica.digest;

import io.quorate.core.Alarm;
import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.Timed;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.DigestReport;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.DigestReports;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.snapshot.ByteRateLimiter;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * Detects corruption and divergence by comparing state digests (hashes) across replicas. Each
 * member computes its digest after the same log entry, and reports it to the leader. The leader
 * appends all reports as one entry, so all members reach the same verdict. Applying that entry also
 * makes each member compute its next digest. The leader appends one only while a member needs a
 * comparison, so an idle group writes nothing.
 *
 * <p>A member replaces its state only if it differs from the majority's, and only with an intact
 * state from that majority. Until then its state is quarantined: the member serves no reads, does
 * not lead and sends no snapshots. Its log is still good, so it continues to vote and to
 * acknowledge entries.
 *
 * <p>A member whose store is damaged can apply nothing more, not even a comparison. So it needs no
 * verdict, and takes the state of any member that is healthy.
 */
public final class CorruptionChecker implements Timed {

    public interface Owner {

        /** Sends a message, which may be lost. */
        void send(NodeId to, DigestMessage message);

        /** Proposes a command, and calls back when it is applied or has failed. */
        void propose(Bytes command, Runnable done);

        /** Asks a member for a snapshot that is newer than this node's last applied entry. */
        void requestState(NodeId member);

        /** The log index of the last snapshot installed before this node started; 0 if none. */
        long initialSnapshotIndex();

        boolean isReceiving();

        /** Quarantines the state: stops serving it. */
        void quarantined();

        /** Lifts the quarantine: serves the state again. */
        void cleared();

        void event(DigestEvent event);
    }

    /** How long to wait for a member to start sending its snapshot before asking another. */
    private static final long STATE_REQUEST_NANOS = 1_000_000_000L;

    /** The first {@link ClusterVersion} in which members request digest comparisons on demand. */
    private static final int ON_DEMAND_VERSION = ClusterVersion.WITH_GROUPS;

    private static final int WAITERS_MAX = 64;

    /**
     * How many digest comparisons a caller waits for. The first may use digests that were computed
     * before the call; the second cannot.
     */
    private static final int COMPARISONS_TO_AWAIT = 2;

    /** A caller that waits until this replica has applied {@code comparisons} comparisons. */
    private record Waiter(Consumer<DigestStatus> callback, long comparisons) {}

    /** What this process knows about whether its store has corrupt rows. */
    private enum RowStatus {
        UNREAD,
        /** This node reported corruption before its restart, and has not rechecked its rows yet. */
        SUSPECT,
        INTACT,
        CORRUPT
    }

    private final NodeId self;
    private final EngineView engineView;
    private final KeyValueMachine state;
    private final DigestLimits limits;
    private final Owner owner;
    private final Scrubber scrubber;
    private final RepairSources sources;
    private final OncePerPeriod compareThrottle;
    private final OncePerPeriod requestThrottle;
    private final OncePerPeriod confirmThrottle;
    private final OncePerPeriod stateRequestThrottle = new OncePerPeriod(STATE_REQUEST_NANOS);
    private final ReportCollector collector = new ReportCollector();
    private final List<Waiter> waiters = new ArrayList<>();

    private RowStatus rows = RowStatus.UNREAD;
    private long installedIndex;
    private long comparisons;

    /**
     * While this node's corrupt state awaits replacement: the members that have the correct state.
     * Otherwise empty.
     */
    private SortedSet<NodeId> majority = Collections.emptySortedSet();

    private boolean isDamaged;
    private boolean isRequested;
    private boolean isInFlight;

    public CorruptionChecker(
            NodeId self,
            EngineView engineView,
            KeyValueMachine state,
            ScrubReads scrubReads,
            DigestLimits limits,
            ByteRateLimiter scrubRate,
            BudgetShare scans,
            Owner owner) {
        this.self = self;
        this.engineView = engineView;
        this.state = state;
        this.limits = limits;
        this.owner = owner;
        this.sources = new RepairSources(self, engineView);
        this.compareThrottle = new OncePerPeriod(limits.periodNanos());
        this.requestThrottle = new OncePerPeriod(limits.periodNanos());
        this.confirmThrottle = new OncePerPeriod(limits.periodNanos());
        this.scrubber = new Scrubber(state, scrubReads, limits, scrubRate, scans, this::scrubbed);
        this.installedIndex = owner.initialSnapshotIndex();
        // Act on the stored result of a corruption check only if that check was the last applied
        // entry. A replica that is found corrupt stops applying entries. So if later entries were
        // applied, this replica was healthy, or a healthy member's snapshot has repaired it.
        if (state.isJustCompared()) applyVerdict();
    }

    /**
     * Quarantines the replica again if its stored state is marked as corrupt. Call this once the
     * replica is ready for callbacks.
     */
    public void begin() {
        if (!isHealthy()) quarantine();
        checkStore();
    }

    /** Quarantines the replica if its store has found damage, on whichever thread. */
    public void checkStore() {
        if (isDamaged || state.damage().isEmpty()) return;
        isDamaged = true;
        rows = RowStatus.CORRUPT;
        scrubber.abort();
        owner.event(new DigestEvent.Damaged(state.damage().orElseThrow()));
        owner.quarantined();
        stop();
    }

    /** Notes a member as a source for a repair. A store that did not open names no members. */
    public void heardFrom(NodeId member) {
        if (isDamaged) sources.add(member);
    }

    /** Whether the state may be served: it has no known corruption, and awaits no replacement. */
    public boolean isHealthy() {
        return !hasCorruptRows() && !awaitsReplacement();
    }

    private boolean hasCorruptRows() {
        return rows == RowStatus.SUSPECT || rows == RowStatus.CORRUPT;
    }

    /** Whether the state is corrupt, so no entries are applied until a snapshot replaces it. */
    public boolean awaitsReplacement() {
        return isDamaged || !majority.isEmpty();
    }

    /**
     * Whether a stopped replica would start in quarantine, because a majority has another state.
     *
     * @param installedIndex the log index of the replica's last installed snapshot; 0 if none
     */
    public static boolean differsFromMajority(
            NodeId self, KeyValueMachine state, long installedIndex) {
        return state.isJustCompared()
                && state.digestVerdict() instanceof DigestVerdict.Corrupt(var nodes, var majority)
                && nodes.contains(self)
                && !majority.isEmpty()
                && state.digestReports().index() > installedIndex;
    }

    /** Whether replicas differ and no majority agrees. The group then takes no writes. */
    public boolean isDiverged() {
        return state.digestVerdict() instanceof DigestVerdict.Diverged;
    }

    /** Whether a membership change is safe, given which voters are known to be corrupt. */
    public boolean allows(TargetMembership target) {
        return state.digestVerdict()
                .allows(engineView.members().target().voters().keySet(), target.voters().keySet());
    }

    /**
     * Whether to accept a snapshot from this member. While this node's corrupt state awaits
     * replacement, only members that are trusted to have the correct state qualify.
     */
    public boolean mayComeFrom(NodeId member) {
        return majority.isEmpty() || sources.accepts(member, majority);
    }

    public DigestStatus status() {
        return new DigestStatus(state.digestReports(), state.digestVerdict(), isHealthy());
    }

    /** Calls back after a comparison that began after this call. */
    public void awaitComparison(Consumer<DigestStatus> callback) {
        boolean cannotWait = awaitsReplacement() || waiters.size() >= WAITERS_MAX;
        if (cannotWait) callback.accept(status());
        else waiters.add(new Waiter(callback, comparisons + COMPARISONS_TO_AWAIT));
    }

    /** Completes all waiting calls, because this replica will apply no comparison for them. */
    public void stop() {
        waiters.forEach(waiter -> waiter.callback.accept(status()));
        waiters.clear();
    }

    @Override
    public void tick(long nowNanos) {
        if (!isDamaged) scrubber.tick(nowNanos);
        if (shouldCompare() && compareThrottle.tryAcquire(nowNanos)) compare();
        if (shouldRequestComparison() && requestThrottle.tryAcquire(nowNanos)) {
            owner.send(engineView.leader().orElseThrow(), DigestMessage.comparisonRequest(claim()));
        }
        if (shouldRequestState() && stateRequestThrottle.tryAcquire(nowNanos)) {
            sources.next(majority).ifPresent(owner::requestState);
        }
    }

    @Override
    public void arm(Alarm alarm) {
        if (!isDamaged) scrubber.arm(alarm);
        compareThrottle.arm(alarm, this::shouldCompare);
        requestThrottle.arm(alarm, this::shouldRequestComparison);
        stateRequestThrottle.arm(alarm, this::shouldRequestState);
    }

    /**
     * Periodically repeats the verdict of the last digest comparison in logs and metrics, as long
     * as that verdict is still valid. This needs no timer, because heartbeats wake the replica
     * often enough.
     */
    public void turnEnds(long nowNanos) {
        boolean isCurrent =
                engineView.leader().isPresent()
                        && state.applied().index() == engineView.commitIndex();
        if (isCurrent && confirmThrottle.tryAcquire(nowNanos) && !needsComparison())
            reportVerdict();
    }

    private boolean shouldCompare() {
        if (!limits.compares() || !engineView.leads() || isInFlight) return false;
        return isRequested || !comparesOnDemand() || needsComparison();
    }

    private boolean shouldRequestComparison() {
        boolean follows = !engineView.leads() && engineView.leader().isPresent();
        return limits.compares() && follows && comparesOnDemand() && needsComparison();
    }

    private boolean shouldRequestState() {
        return awaitsReplacement() && !owner.isReceiving();
    }

    private boolean comparesOnDemand() {
        return state.clusterVersion() >= ON_DEMAND_VERSION;
    }

    /**
     * Whether the members' digests must be compared: a caller waits for a comparison, or the last
     * one did not confirm that this replica's state is correct.
     */
    private boolean needsComparison() {
        if (!waiters.isEmpty() || !(state.digestVerdict() instanceof DigestVerdict.Consistent))
            return true;
        for (DigestReport report : state.digestReports().all()) {
            if (report.node().equals(self)) return !report.result().equals(claim());
        }
        return true;
    }

    /** Proposes the log command that compares the state hashes of all members. */
    private void compare() {
        isInFlight = true;
        isRequested = false;
        DigestReports all = collector.of(engineView.members());
        if (state.clusterVersion() == ClusterVersion.FIRST) all = all.inVersion1Format();
        owner.propose(
                CommandCodec.encode(new Command.CompareDigests(all)), () -> isInFlight = false);
    }

    /**
     * Called for each applied command. Acts only on a command that compares the members' state
     * hashes. Such a command is always the last of its apply batch.
     */
    public void applied(long index, Bytes command) {
        if (!CommandCodec.comparesDigests(command)) return;
        boolean wasHealthy = isHealthy();
        reportVerdict();
        requestThrottle.reset();
        applyVerdict();
        if (wasHealthy && !isHealthy()) quarantine();
        // Report no digest while this state waits to be replaced by a snapshot. If the snapshot
        // were installed before the report commits, the new state would be judged by the old
        // digest.
        if (!awaitsReplacement()) sendReport(index);
        notifyWaiters();
    }

    /**
     * Acts if the last comparison of state digests found this node corrupt. There are two cases. If
     * a majority agrees on another digest, this node must copy that majority's state. If not, this
     * node itself reported corrupt rows, perhaps before a restart, and its rows stay suspect until
     * a scrub has checked them. A comparison from before the last snapshot install is ignored,
     * because it describes the replaced state.
     */
    private void applyVerdict() {
        if (!(state.digestVerdict() instanceof DigestVerdict.Corrupt(var nodes, var matching)))
            return;
        if (!nodes.contains(self) || state.digestReports().index() <= installedIndex) return;
        if (matching.isEmpty() && rows == RowStatus.UNREAD) rows = RowStatus.SUSPECT;
        majority = matching;
    }

    private void quarantine() {
        owner.event(new DigestEvent.Quarantined(majority));
        owner.quarantined();
    }

    private void reportVerdict() {
        owner.event(new DigestEvent.Compared(state.digestReports().index(), state.digestVerdict()));
    }

    private Result claim() {
        var computed = new Result.Computed(state.revision(), state.digest());
        return hasCorruptRows() ? new Result.Corrupt(Optional.of(computed)) : computed;
    }

    private void sendReport(long index) {
        Result claim = claim();
        collector.add(index, self, claim);
        Optional<NodeId> leader = engineView.leader().filter(_ -> !engineView.leads());
        leader.ifPresent(to -> owner.send(to, new DigestMessage(index, claim)));
    }

    private void notifyWaiters() {
        comparisons++;
        for (Waiter waiter : List.copyOf(waiters)) {
            if (comparisons < waiter.comparisons && !awaitsReplacement()) continue;
            waiters.remove(waiter);
            waiter.callback.accept(status());
        }
    }

    /** Handles a member's digest report, or its request for a comparison. */
    public void receive(NodeId from, DigestMessage message) {
        if (message.isComparisonRequest()) isRequested = true;
        else collector.add(message.index(), from, message.claim());
    }

    public Scrubber scrubber() {
        return scrubber;
    }

    private void scrubbed(DigestEvent.Scrubbed done) {
        owner.event(done);
        if (done.result() == DigestEvent.Result.ABORTED || rows == RowStatus.CORRUPT) return;
        boolean wasHealthy = isHealthy();
        rows = done.result() == DigestEvent.Result.INTACT ? RowStatus.INTACT : RowStatus.CORRUPT;
        if (wasHealthy && !isHealthy()) quarantine();
        if (!wasHealthy && isHealthy()) {
            owner.event(new DigestEvent.Cleared());
            owner.cleared();
        }
    }

    /** Resets the checks after a snapshot install. The snapshot's rows are already verified. */
    public void installed() {
        if (!isHealthy()) owner.event(new DigestEvent.Replaced());
        isDamaged = false;
        rows = RowStatus.INTACT;
        majority = Collections.emptySortedSet();
        sources.reset();
        stateRequestThrottle.reset();
        installedIndex = state.applied().index();
        scrubber.abort();
    }
}
