package io.quorate.replica.watch;

import io.quorate.core.Alarm;
import io.quorate.core.BudgetShare;
import io.quorate.core.InvariantViolation;
import io.quorate.core.access.Access;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.FeedPage;
import io.quorate.core.state.mvcc.FeedReader;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.core.state.row.ChangeId;
import io.quorate.replica.watch.Watcher.WaitState;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The watches of one group. Applying a change only marks the matching watches. Each event loop
 * iteration then sends them a bounded number of events from the buffer of recent changes. A watch
 * that has fallen behind the buffer gets pages from the store, read on another thread. A watch
 * whose client is not ready waits, and keeps nothing in memory but its position.
 *
 * <p>The replica's event loop owns this object. Adapters call {@link #open} on that loop, from the
 * callback of a read. They report everything else by {@link WatchSignal}.
 */
public final class WatchHub {

    /** How often a node without a leader rechecks which watches may stay open. */
    private static final long LEADERLESS_CHECK_NANOS = 1_000_000_000;

    private final KeyValueMachine state;
    private final WatchPorts ports;
    private final WatchLimits limits;
    private final BudgetShare open;
    private final RecentChanges recent;
    private final WatcherIndex index = new WatcherIndex();
    private final ProgressNotifier marks = new ProgressNotifier();
    private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
    private final ArrayDeque<Watcher> due = new ArrayDeque<>();
    private final LaggingWatchers behind = new LaggingWatchers();

    private long lastId;
    private int weight;
    private long revision;
    private long rightsVersion;
    private int reading;
    private int readingWatches;
    private long nowNanos;
    private long term;
    private Optional<Long> leaderlessSinceNanos = Optional.empty();
    private long leaderlessCheckNanos;
    private boolean isStopping;
    private boolean isQuarantined;
    private BooleanSupplier isRemoved = () -> false;

    /** Creates the hub of one group, on the loop that owns its state machine. */
    public WatchHub(
            KeyValueMachine state, WatchPorts ports, WatchLimits limits, WatchShares shares) {
        this.state = state;
        this.ports = ports;
        this.limits = limits;
        this.open = shares.watches();
        this.recent = new RecentChanges(limits.recentBytes(), shares.recent());
    }

    /**
     * Opens a watch. Its first message is sent at once, and tells the starting revision.
     *
     * @param from the first revision to deliver, at most the current one plus 1; 0 for only new
     *     changes
     * @param progressNanos the longest time between two messages while the sink is ready
     * @return the watch's id for signals; empty if the watch was ended at once
     */
    public Optional<Long> open(
            WatchSelector filter, long from, long progressNanos, WatchSink sink) {
        long first = from == 0 ? state.revision() + 1 : from;
        InvariantViolation.require(
                first <= state.revision() + 1,
                "a watch from %d, and %d is the newest",
                first,
                state.revision());
        Optional<WatchEnd> error = whyNotOpen(first, sink);
        if (error.isPresent()) {
            sink.end(error.get());
            return Optional.empty();
        }
        if (watchers.isEmpty()) begin();
        var watcher = new Watcher(++lastId, filter, progressNanos, sink);
        watcher.next = ChangeId.first(first);
        watchers.put(watcher.id, watcher);
        weight += watcher.weight();
        open.hold(weight);
        marks.add(watcher, nowNanos);
        queue(watcher);
        return Optional.of(watcher.id);
    }

    private Optional<WatchEnd> whyNotOpen(long first, WatchSink sink) {
        if (isStopping) return Optional.of(new WatchEnd.Stopping());
        if (isQuarantined) return Optional.of(new WatchEnd.Corrupt());
        if (isLeaderlessForLong() && !sink.waitsForLeader())
            return Optional.of(new WatchEnd.NoLeader());
        if (weight >= open.capacity()) return Optional.of(new WatchEnd.TooMany());
        long visible = Math.max(state.compactedRevision(), state.jumps().watchableFrom(first));
        return first >= visible
                ? Optional.empty()
                : Optional.of(new WatchEnd.Compacted(first, visible));
    }

    public int size() {
        return watchers.size();
    }

    /** The number of watches that have fallen behind the buffer of recent changes. */
    public int behind() {
        return behind.size() + readingWatches;
    }

    /** Starts recording events when the first watch opens. Without watches, none are recorded. */
    private void begin() {
        state.events().enable();
        rightsVersion = state.accounts().version();
        restart();
    }

    private void restart() {
        revision = state.revision();
        recent.reset(revision);
    }

    /** Wakes the watches whose keys were changed by the batch of entries just applied. */
    public void applied() {
        endIfLoading();
        if (watchers.isEmpty()) return;
        if (!state.keyspaces().lastDeleted().isEmpty()) endDeleted();
        state.events()
                .unbuffered()
                .ifPresent(span -> continueFromStore(its -> its.filter.span().overlaps(span)));
        for (KeyEvent event : state.events().all()) {
            recent.add(event);
            for (Watcher watcher : index.matching(event)) wake(watcher, event.change());
        }
        state.events().clear();
        revision = state.revision();
        authorizeWatches();
    }

    /**
     * Checks the watches' permissions again after a permission change. Such a change is always the
     * last entry of its apply batch, so it took effect at the current revision. A watch that is no
     * longer allowed gets all events up to that revision, and then ends.
     */
    private void authorizeWatches() {
        if (state.accounts().version() == rightsVersion) return;
        rightsVersion = state.accounts().version();
        for (Watcher watcher : watchers.values()) {
            if (watcher.access != Access.ALLOWED) continue;
            watcher.access = watcher.sink.authorize(state);
            if (watcher.access == Access.ALLOWED) continue;
            watcher.lastRevision = revision;
            wake(watcher, ChangeId.first(revision + 1));
        }
    }

    private void wake(Watcher watcher, ChangeId change) {
        if (watcher.waits != WaitState.FOR_CHANGES) return;
        watcher.next = change;
        queue(watcher);
    }

    /** Ends all watches, and refuses new ones until {@link #cleared}: the state is corrupt. */
    public void quarantined() {
        isQuarantined = true;
        while (!watchers.isEmpty()) endSome(new WatchEnd.Corrupt(), _ -> true);
    }

    /** Ends all watches if a load has begun, because its keys arrive without events. */
    private void endIfLoading() {
        if (watchers.isEmpty() || state.loading().isEmpty()) return;
        var why = new WatchEnd.Compacted(revision + 1, state.loading().get().base() + 1);
        while (!watchers.isEmpty()) endSome(why, _ -> true);
    }

    /** Allows new watches again, because the replica's state no longer counts as corrupt. */
    public void cleared() {
        isQuarantined = false;
    }

    /** Queues the waiting watches of deleted keyspaces, so that the next delivery ends them. */
    private void endDeleted() {
        for (Watcher watcher : watchers.values()) {
            boolean waits =
                    watcher.waits == WaitState.FOR_CHANGES
                            || watcher.waits == WaitState.FOR_ITS_SINK;
            if (waits && isDeleted(watcher)) queue(watcher);
        }
    }

    private boolean isDeleted(Watcher watcher) {
        return !state.keyspaces().isLive(watcher.keyspace);
    }

    /** Continues after a snapshot install. Watches read the skipped changes from the store. */
    public void installed() {
        endIfLoading();
        endDeleted();
        if (watchers.isEmpty()) return;
        authorizeWatches();
        continueFromStore(_ -> true);
    }

    /**
     * Resets the buffer of recent changes after it has missed some. Wakes the affected watches,
     * which then read the missed changes from the store.
     */
    private void continueFromStore(Predicate<Watcher> isConcerned) {
        ChangeId missed = ChangeId.first(revision + 1);
        restart();
        for (Watcher watcher : watchers.values()) {
            if (isConcerned.test(watcher)) wake(watcher, missed);
        }
    }

    public void handle(WatchSignal signal) {
        switch (signal) {
            case WatchSignal.Ready(long id) ->
                    watcher(id)
                            .filter(watcher -> watcher.waits == WaitState.FOR_ITS_SINK)
                            .ifPresent(this::queue);
            case WatchSignal.ProgressWanted(long id) -> watcher(id).ifPresent(this::progressDue);
            case WatchSignal.Closed(long id) -> watcher(id).ifPresent(this::remove);
            case WatchSignal.PageRead(List<Long> ids, List<FeedPage> pages) -> {
                readEnded(ids);
                for (int i = 0; i < ids.size(); i++) {
                    FeedPage page = pages.get(i);
                    watcher(ids.get(i)).ifPresent(watcher -> handlePage(watcher, page));
                }
            }
            case WatchSignal.PageLost(List<Long> ids) -> {
                readEnded(ids);
                ids.forEach(id -> watcher(id).ifPresent(this::queue));
            }
            case WatchSignal.Resume() -> {}
        }
    }

    private void readEnded(List<Long> ids) {
        reading--;
        readingWatches -= ids.size();
    }

    private Optional<Watcher> watcher(long id) {
        return Optional.ofNullable(watchers.get(id));
    }

    /**
     * Sets the check whether this node was removed from the cluster. A leader then counts as none,
     * because the removed replicas of a placed group can elect one that gets no writes.
     */
    public void followRemoval(BooleanSupplier isNodeRemoved) {
        isRemoved = isNodeRemoved;
    }

    /**
     * Begins an event loop iteration: schedules the progress notifications that are due. If the
     * group has been without a leader for too long, ends the watches that require one.
     */
    public void tick(long now, boolean knowsLeader) {
        boolean hasLeader = knowsLeader && !isRemoved.getAsBoolean();
        nowNanos = now;
        if (hasLeader) {
            leaderlessSinceNanos = Optional.empty();
        } else if (leaderlessSinceNanos.isEmpty()) {
            leaderlessSinceNanos = Optional.of(now);
            leaderlessCheckNanos = now + limits.leaderlessNanos();
        }
        if (weight == 0) return;
        if (!hasLeader && now - leaderlessCheckNanos >= 0) endThoseThatNeedALeader();
        marks.due(nowNanos, this::progressDue);
    }

    private void endThoseThatNeedALeader() {
        int ended = endSome(new WatchEnd.NoLeader(), watcher -> !watcher.sink.waitsForLeader());
        if (ended == 0) leaderlessCheckNanos = nowNanos + LEADERLESS_CHECK_NANOS;
    }

    /**
     * Sets the timer for the next progress notification, and for the check that ends watches when
     * the group has long had no leader.
     */
    public void arm(Alarm alarm, boolean knowsLeader) {
        boolean hasLeader = knowsLeader && !isRemoved.getAsBoolean();
        if (hasLeader == leaderlessSinceNanos.isPresent()) alarm.atOnce();
        if (weight == 0) return;
        marks.arm(alarm);
        if (leaderlessSinceNanos.isPresent()) alarm.at(leaderlessCheckNanos);
    }

    /** For how long the replica has had no leader; 0 if it has one. */
    public long leaderlessNanos(long now) {
        return now - leaderlessSinceNanos.orElse(now);
    }

    private boolean isLeaderlessForLong() {
        return leaderlessSinceNanos.isPresent()
                && nowNanos - leaderlessSinceNanos.get() >= limits.leaderlessNanos();
    }

    private void progressDue(Watcher watcher) {
        watcher.needsProgress = true;
        wake(watcher, ChangeId.first(revision + 1));
    }

    /** Ends all watches, and refuses new ones. */
    public void stop() {
        isStopping = true;
        while (!watchers.isEmpty()) endSome(new WatchEnd.Stopping(), _ -> true);
    }

    /** Ends a limited number of watches, so as not to block the event loop. Returns how many. */
    private int endSome(WatchEnd why, Predicate<Watcher> ends) {
        List<Watcher> some =
                watchers.values().stream().filter(ends).limit(limits.batchesPerTurn()).toList();
        for (Watcher watcher : some) end(watcher, why);
        return some.size();
    }

    private void end(Watcher watcher, WatchEnd why) {
        remove(watcher);
        watcher.sink.end(why);
    }

    private void remove(Watcher watcher) {
        await(watcher, WaitState.FOR_NOTHING);
        watchers.remove(watcher.id);
        weight -= watcher.weight();
        open.hold(weight);
        marks.remove(watcher);
        if (!watchers.isEmpty()) return;
        state.events().disable();
        restart();
    }

    private void queue(Watcher watcher) {
        await(watcher, WaitState.FOR_ITS_TURN);
        due.add(watcher);
    }

    /**
     * Sets what a watch waits for. Only watches that wait for new changes stay in the key index, so
     * a watch that has been woken is not matched again by later changes.
     */
    private void await(Watcher watcher, WaitState what) {
        if (watcher.waits == WaitState.FOR_CHANGES) index.remove(watcher);
        if (watcher.waits == WaitState.FOR_A_READ) behind.remove(watcher);
        watcher.waits = what;
        if (what == WaitState.FOR_CHANGES) index.add(watcher);
        if (what == WaitState.FOR_A_READ) behind.add(watcher);
    }

    /**
     * Called at the end of an event loop iteration. Sends events to the watches that are due, up to
     * the limits for one iteration.
     *
     * @param round the term or ballot round that this node is in
     */
    public void turnEnds(long round) {
        term = round;
        int batches = 0;
        long bytes = 0;
        while (!due.isEmpty()
                && batches < limits.batchesPerTurn()
                && bytes < limits.bytesPerTurn()) {
            batches++;
            bytes += serve(due.poll());
        }
        while (behind.size() > 0 && reading < limits.readsMax())
            read(behind.takeNext(limits.rowsMax()));
        recent.shrinkToShare();
        if (!due.isEmpty()) ports.requestTurn();
    }

    /** Sends a queued watch its next events, if possible. Returns how many bytes were sent. */
    private long serve(Watcher watcher) {
        if (watcher.waits != WaitState.FOR_ITS_TURN) return 0;
        if (isDeleted(watcher)) {
            end(watcher, new WatchEnd.KeyspaceDeleted());
            return 0;
        }
        if (!watcher.sink.isReady()) {
            watcher.waits = WaitState.FOR_ITS_SINK;
            return 0;
        }
        if (recent.covers(watcher.next)) return sendRecent(watcher);
        if (watcher.needsProgress) send(watcher, List.of());
        await(watcher, WaitState.FOR_A_READ);
        return 0;
    }

    private long sendRecent(Watcher watcher) {
        List<KeyEvent> events = new ArrayList<>();
        long bytes = 0;
        int at = recent.position(watcher.next);
        int end = Math.min(recent.size(), at + limits.rowsMax());
        for (; at < end; at++) {
            KeyEvent event = recent.at(at);
            if (!watcher.filter.matches(event)) continue;
            KeyEvent visible = watcher.filter.project(event);
            if (bytes + visible.bytes() > limits.responseBytes() && !events.isEmpty()) break;
            bytes += visible.bytes();
            events.add(visible);
        }
        boolean isAll = at == recent.size();
        watcher.next = isAll ? ChangeId.first(revision + 1) : recent.at(at).change();
        deliver(watcher, events);
        return bytes;
    }

    /**
     * Whether a watch can take a page of events now. If it cannot, this method ends the watch, or
     * makes it wait until its receiver is ready.
     */
    private boolean awaitsPage(Watcher watcher) {
        long compacted = state.compactedRevision();
        if (isDeleted(watcher)) end(watcher, new WatchEnd.KeyspaceDeleted());
        else if (!watcher.sink.isReady()) watcher.waits = WaitState.FOR_ITS_SINK;
        else if (watcher.next.revision() < compacted)
            end(watcher, new WatchEnd.Compacted(watcher.next.revision(), compacted));
        else watcher.waits = WaitState.FOR_A_PAGE;
        return watcher.waits == WaitState.FOR_A_PAGE;
    }

    private void read(List<Watcher> sharing) {
        List<Long> ids = new ArrayList<>();
        List<FeedReader> readers = new ArrayList<>();
        for (Watcher watcher : sharing) {
            if (!awaitsPage(watcher)) continue;
            ids.add(watcher.id);
            readers.add(new FeedReader(watcher.filter, watcher.next));
        }
        if (ids.isEmpty()) return;
        reading++;
        readingWatches += ids.size();
        ports.read(
                new WatchPageTask(
                        ids, state.view(), readers, limits.responseBytes(), limits.rowsMax()));
    }

    private void handlePage(Watcher watcher, FeedPage page) {
        // Check the sink again: several watches may share it, and events just sent to another one
        // may have filled it.
        if (!page.events().isEmpty() && !watcher.sink.isReady()) {
            watcher.waits = WaitState.FOR_ITS_SINK;
            return;
        }
        watcher.next = page.next();
        deliver(watcher, page.events());
    }

    /** Sends the collected events, and determines what the watch waits for next. */
    private void deliver(Watcher watcher, List<KeyEvent> events) {
        if (watcher.next.revision() > watcher.lastRevision) {
            endForbidden(watcher, events);
            return;
        }
        if (!events.isEmpty() || watcher.needsProgress) send(watcher, events);
        if (watcher.next.revision() > revision) await(watcher, WaitState.FOR_CHANGES);
        // The watch still needs changes that are older than the in-memory buffer. Queue it at once
        // for the next store read, so that it keeps sharing reads with the other lagging watches.
        else if (!recent.covers(watcher.next)) await(watcher, WaitState.FOR_A_READ);
        else queue(watcher);
    }

    private void endForbidden(Watcher watcher, List<KeyEvent> events) {
        watcher.next = ChangeId.first(watcher.lastRevision + 1);
        List<KeyEvent> allowed =
                events.stream()
                        .filter(event -> event.change().revision() <= watcher.lastRevision)
                        .toList();
        if (!allowed.isEmpty()) send(watcher, allowed);
        end(watcher, new WatchEnd.Forbidden(watcher.access));
    }

    private void send(Watcher watcher, List<KeyEvent> events) {
        watcher.needsProgress = false;
        watcher.progressDueNanos = nowNanos + watcher.progressNanos;
        watcher.sink.send(new WatchBatch(events, watcher.next.revision() - 1, term, revision));
    }

    long recentBytes() {
        return recent.bytes();
    }

    /** The number of watches with a progress notification timer. */
    int marks() {
        return marks.size();
    }

    /** The comparisons made so far to match changes to watches. */
    long work() {
        return index.work();
    }
}
