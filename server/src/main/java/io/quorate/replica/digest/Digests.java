package io.quorate.replica.digest;

import io.quorate.core.Alarm;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.Share;
import io.quorate.core.Timed;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.DigestReport;
import io.quorate.core.command.DigestReport.Said;
import io.quorate.core.command.DigestReports;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.Target;
import io.quorate.core.state.DigestScan;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.snapshot.ByteRate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Detects data corruption and divergence: checks that this replica's state matches its log. Each member computes the digest of its state
 * after one particular entry, and reports it to the leader. The leader writes all reports into the
 * log as one entry, and the next reports describe the states after that entry. So all members see
 * the same reports and reach the same verdict, and a comparison costs one entry. A leader writes
 * one only while a member needs a comparison, so an idle group writes nothing.
 *
 * <p>A member replaces its state only if it differs from a majority's, and only with an intact state from that majority. Its log is still good, so the member continues to vote and to
 * acknowledge entries. But its state is quarantined: it does not serve it, does not lead and sends no snapshots.
 */
public final class Digests implements Timed {

    /** The replica, as the checker needs it. */
    public interface Owner {

        /** Sends a message, which may be lost. */
        void send(NodeId to, DigestMessage message);

        /** Proposes a command, and calls back when it is applied or has failed. */
        void propose(Bytes command, Runnable over);

        /** Requests from a member a snapshot that ends after the last entry applied here. */
        void askForState(NodeId member);

        /** The index at which the state that the node started with was installed from a snapshot, or 0. */
        long firstOrigin();

        /** Whether a snapshot is arriving. */
        boolean isReceiving();

        /** Quarantines the state: stops serving it. */
        void condemned();

        /** Serves the same state again. */
        void acquitted();

        /** Reports an event. */
        void event(DigestEvent event);
    }

    /** How long a member may take to begin sending its state before another one is asked. */
    private static final long ASK_NANOS = 1_000_000_000L;

    /** The {@link ClusterVersion} from which every member requests a comparison from its leader when it needs one. */
    private static final int WISHES_VERSION = ClusterVersion.WITH_GROUPS;

    /** How many callers may wait for a comparison. */
    private static final int ASKING_MAX = 64;

    /**
     * All reports of the entry after next were made after now. No earlier entry guarantees that.
     */
    private static final int COMPARISONS_TO_COME = 2;

    private static final class Asking {
        final Consumer<DigestStatus> answer;
        int left = COMPARISONS_TO_COME;

        Asking(Consumer<DigestStatus> answer) {
            this.answer = answer;
        }
    }

    /** What this process knows about the rows of its store. */
    private enum Rows {
        UNREAD,
        /** Not read yet, and an earlier process has reported corruption. */
        DOUBTED,
        SOUND,
        ROTTEN
    }

    private static final SortedSet<NodeId> NOBODY =
            Collections.unmodifiableSortedSet(new TreeSet<>());

    private final NodeId self;
    private final Bearings bearings;
    private final KeyValueMachine state;
    private final DigestLimits limits;
    private final Owner owner;
    private final Scrub scrub;
    private final Donors donors;
    private final Pace comparing;
    private final Pace wishing;
    private final Pace confirming;
    private final Pace askingForState = new Pace(ASK_NANOS);
    private final Collecting collecting = new Collecting();
    private final List<Asking> asking = new ArrayList<>();

    private Rows rows = Rows.UNREAD;
    private long installedIndex;

    /** The members whose states are right, if this one has to be replaced; otherwise empty. */
    private SortedSet<NodeId> majority = NOBODY;

    private boolean isWished;
    private boolean isUnderWay;

    public Digests(
            NodeId self,
            Bearings bearings,
            KeyValueMachine state,
            Scrubbing scrubbing,
            DigestLimits limits,
            ByteRate scrubRate,
            Share scans,
            Owner owner) {
        this.self = self;
        this.bearings = bearings;
        this.state = state;
        this.limits = limits;
        this.owner = owner;
        this.donors = new Donors(self, bearings);
        this.comparing = new Pace(limits.periodNanos());
        this.wishing = new Pace(limits.periodNanos());
        this.confirming = new Pace(limits.periodNanos());
        this.scrub = new Scrub(state, scrubbing, limits, scrubRate, scans, this::scrubbed);
        this.installedIndex = owner.firstOrigin();
        // No entry is applied to a state after the one that quarantined it. A state that has come
        // further is another one, from a member that had applied that entry and was not suspected.
        if (state.isJustCompared()) takeToHeart();
    }

    /**
     * Continues with the verdict that the state already contains. The owner must be ready for
     * calls.
     */
    public void begin() {
        if (!isSound()) condemn();
    }

    /** Whether the state may be served, as far as this node knows. */
    public boolean isSound() {
        return !isDamaged() && !isGivenUp();
    }

    private boolean isDamaged() {
        return rows == Rows.DOUBTED || rows == Rows.ROTTEN;
    }

    /** Whether this state is waiting to be replaced. No entries are applied to it. */
    public boolean isGivenUp() {
        return !majority.isEmpty();
    }

    /**
     * Whether the members' states differ and nobody can tell which is right. The cluster then takes
     * no writes.
     */
    public boolean isDivided() {
        return state.digestVerdict() instanceof DigestVerdict.Divided;
    }

    /**
     * Whether enough states would still be healthy after a change of the voters, as far as this node
     * knows.
     */
    public boolean allows(Target target) {
        return state.digestVerdict()
                .allows(bearings.members().target().voters().keySet(), target.voters().keySet());
    }

    /** Whether a snapshot from this member is acceptable. */
    public boolean mayComeFrom(NodeId member) {
        return majority.isEmpty() || donors.admit(member, majority);
    }

    /** The current status. */
    public DigestStatus status() {
        return new DigestStatus(
                state.digestReports(),
                state.digestVerdict(),
                isSound(),
                state.applied().index(),
                state.digest(),
                scrub.bytes());
    }

    /** The bytes that the current scrub has read; 0 if there is none. */
    public long scrubBytes() {
        return scrub.bytes();
    }

    /** Calls back after a comparison that began after this call. */
    public void ask(Consumer<DigestStatus> answer) {
        boolean comesToNothing = isGivenUp() || asking.size() >= ASKING_MAX;
        if (comesToNothing) answer.accept(status());
        else asking.add(new Asking(answer));
    }

    /** Completes all waiting calls, because the node is stopping. */
    public void stop() {
        asking.forEach(one -> one.answer.accept(status()));
        asking.clear();
    }

    @Override
    public void tick(long nowNanos) {
        scrub.tick(nowNanos);
        if (isToCompare() && comparing.take(nowNanos)) compare();
        if (isToWish() && wishing.take(nowNanos)) {
            owner.send(bearings.leader().orElseThrow(), DigestMessage.wish(said()));
        }
        if (isToAskForState() && askingForState.take(nowNanos)) {
            owner.askForState(donors.next(majority));
        }
    }

    @Override
    public void arm(Alarm alarm) {
        scrub.arm(alarm);
        comparing.arm(alarm, this::isToCompare);
        wishing.arm(alarm, this::isToWish);
        askingForState.arm(alarm, this::isToAskForState);
    }

    /** Reports once a period that the last comparison still holds. Heartbeats bring the turns. */
    public void turnEnds(long nowNanos) {
        boolean isCurrent =
                bearings.leader().isPresent() && state.applied().index() == bearings.commitIndex();
        if (isCurrent && confirming.take(nowNanos) && !hasNews()) reportVerdict();
    }

    private boolean isToCompare() {
        if (!limits.compares() || !bearings.leads() || isUnderWay) return false;
        return isWished || !mayRest() || hasNews();
    }

    private boolean isToWish() {
        boolean follows = !bearings.leads() && bearings.leader().isPresent();
        return limits.compares() && follows && mayRest() && hasNews();
    }

    private boolean isToAskForState() {
        return isGivenUp() && !owner.isReceiving();
    }

    private boolean mayRest() {
        return state.clusterVersion() >= WISHES_VERSION;
    }

    /** Whether a caller waits, or the last comparison does not show that this state is right. */
    private boolean hasNews() {
        if (!asking.isEmpty() || !(state.digestVerdict() instanceof DigestVerdict.Alike))
            return true;
        for (DigestReport report : state.digestReports().all()) {
            if (report.node().equals(self)) return !report.said().equals(said());
        }
        return true;
    }

    /** Proposes the command that compares all states. */
    private void compare() {
        isUnderWay = true;
        isWished = false;
        DigestReports all = collecting.of(bearings.members());
        if (state.clusterVersion() == ClusterVersion.FIRST) all = all.inTheFirstForm();
        owner.propose(
                CommandCodec.encode(new Command.CompareDigests(all)), () -> isUnderWay = false);
    }

    /** A command that compares digests was applied, as the last of its batch. */
    public void applied(long index, Bytes command) {
        if (!CommandCodec.comparesDigests(command)) return;
        boolean wasSound = isSound();
        reportVerdict();
        wishing.reset();
        takeToHeart();
        if (wasSound && !isSound()) condemn();
        // A state that is waiting to be replaced may be gone before its report is in the log.
        if (!isGivenUp()) tell(index);
        answerWhoAsked();
    }

    /**
     * Applies the verdict to this node. Reports that arrived with a snapshot describe the state
     * before it, so they do not count. If this node is corrupt without a majority against it, it
     * has reported the corruption itself. After a restart it may have forgotten that, so it reports the corruption again until it has read its rows.
     */
    private void takeToHeart() {
        if (!(state.digestVerdict() instanceof DigestVerdict.Unsound(var nodes, var alike))) return;
        if (!nodes.contains(self) || state.digestReports().index() <= installedIndex) return;
        if (alike.isEmpty() && rows == Rows.UNREAD) rows = Rows.DOUBTED;
        majority = alike;
    }

    private void condemn() {
        owner.event(new DigestEvent.Condemned(majority));
        owner.condemned();
    }

    private void reportVerdict() {
        owner.event(new DigestEvent.Compared(state.digestReports().index(), state.digestVerdict()));
    }

    private Said said() {
        var comes = new Said.Comes(state.revision(), state.digest());
        return isDamaged() ? new Said.Damaged(Optional.of(comes)) : comes;
    }

    private void tell(long index) {
        Said said = said();
        collecting.take(index, self, said);
        if (bearings.leads()) return;
        bearings.leader().ifPresent(leader -> owner.send(leader, new DigestMessage(index, said)));
    }

    private void answerWhoAsked() {
        for (Asking one : List.copyOf(asking)) {
            if (--one.left > 0 && !isGivenUp()) continue;
            asking.remove(one);
            one.answer.accept(status());
        }
    }

    /** Takes a member's report on its state, or its request for a comparison. */
    public void receive(NodeId from, DigestMessage message) {
        if (message.isWish()) isWished = true;
        else collecting.take(message.index(), from, message.said());
    }

    /** The disk is full, and a scrub's view would keep the space of removed rows. */
    public void pauseScrubs() {
        scrub.pause();
    }

    public void resumeScrubs() {
        scrub.resume();
    }

    /** A step of a scrub has finished. */
    public void read(long nowNanos, DigestScan scan, Scrubbing.Progress progress) {
        scrub.read(nowNanos, scan, progress);
    }

    private void scrubbed(DigestEvent.Scrubbed over) {
        owner.event(over);
        if (over.result() == DigestEvent.Result.BROKEN_OFF || rows == Rows.ROTTEN) return;
        boolean wasSound = isSound();
        rows = over.result() == DigestEvent.Result.SOUND ? Rows.SOUND : Rows.ROTTEN;
        if (wasSound && !isSound()) condemn();
        if (!wasSound && isSound()) {
            owner.event(new DigestEvent.Acquitted());
            owner.acquitted();
        }
    }

    /** A snapshot has replaced the state. Its rows were checked before. */
    public void installed() {
        if (!isSound()) owner.event(new DigestEvent.Replaced());
        rows = Rows.SOUND;
        majority = NOBODY;
        donors.reset();
        askingForState.reset();
        installedIndex = state.applied().index();
        scrub.breakOff();
    }
}
