package io.quorate.simulation.client;

import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Reason;
import io.quorate.client.core.Sent;
import io.quorate.client.core.WatchEffect;
import io.quorate.client.core.WatchInput;
import io.quorate.client.core.WatchMachine;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Previous;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.watch.WatchBatch;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.RestoreGap;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;
import io.quorate.verify.watch.Shown;
import io.quorate.verify.watch.Watched;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Watches some keys for the whole of a run, by the library's own {@link WatchMachine}, at its own
 * pace. Sometimes it restarts after the last event that it received. Its events are recorded for
 * the public checker.
 */
public final class SimulatedWatcher implements SimulatedWatchStream.Owner {

    private static final long MILLISECOND = 1_000_000;

    /**
     * What would be wrong to be told: he asks for what was made, and comes back for what follows.
     */
    private static final List<Reason> IS_FINAL =
            List.of(Reason.INVALID, Reason.FUTURE_REVISION, Reason.PROTOCOL_BROKEN);

    /** Follows all keys of the default keyspace. */
    public interface Listener {

        /** It has all changes up to a revision, of which these are new. */
        void advanced(long through, List<KeyEvent> events);

        /** A compaction has overtaken the watch. */
        void missedChanges();
    }

    private final Optional<Listener> listener;
    private final SimulatedClient client;
    private final World world;
    private final SplittableRandom random;
    private final int number;
    private final int keyspace;
    private final WatchSelector selector;
    private final String start;
    private final String end;
    private final List<Watched> before = new ArrayList<>();
    private long from;
    private long floor;
    private final ReplicaInput.ReadLevel level;
    private final long progressNanos;
    private final long paceNanos;
    private final List<Shown> shown = new ArrayList<>();

    private WatchMachine<KeyEvent> machine;
    private Optional<SimulatedWatchStream> attempt = Optional.empty();
    private long timerNanos = Long.MAX_VALUE;
    private boolean isStopped;
    private boolean isOver;
    private boolean isClosed;
    private long begunFrom;
    private boolean hasSeenLostChanges;

    /** Only the ledger knew the watch's first revision, so a member alone may call it future. */
    private boolean isAhead;

    /**
     * One of the default keyspace.
     *
     * @param floor the highest revision that anybody was answered
     */
    public SimulatedWatcher(SimulatedClient client, World world, int number, long floor) {
        this(client, world, number, Keyspaces.DEFAULT, world.swarm().keys(), Optional.empty());
        long made = world.history().revisionAt(world.history().applied());
        from = random.nextBoolean() ? 0 : 1 + world.history().gap().anyRevision(random, 0, made);
        this.floor = level == ReplicaInput.ReadLevel.LINEARIZABLE ? floor : 0;
    }

    /**
     * One of a keyspace that may be deleted meanwhile: then he is told so.
     *
     * @param keys that there may be in it
     */
    public SimulatedWatcher(
            SimulatedClient client, World world, int number, Keyspace keyspace, int keys) {
        this(client, world, number, keyspace.id(), keys, Optional.empty());
        long made = world.history().revisionAt(world.history().applied());
        from = 1 + world.history().gap().anyRevision(random, keyspace.createdRevision(), made);
    }

    /** One that passes every change from a revision on to a listener. */
    public SimulatedWatcher(
            SimulatedClient client, World world, int number, long from, Listener listener) {
        this(client, world, number, Keyspaces.DEFAULT, world.swarm().keys(), Optional.of(listener));
        this.from = from;
    }

    private SimulatedWatcher(
            SimulatedClient client,
            World world,
            int number,
            int keyspace,
            int keys,
            Optional<Listener> listener) {
        this.listener = listener;
        this.client = client;
        this.world = world;
        this.number = number;
        this.keyspace = keyspace;
        random = world.randomness().of("watcher", number);
        boolean isWhole = listener.isPresent();
        boolean isOne = !isWhole && random.nextInt(3) == 0;
        start = isWhole || random.nextInt(4) == 0 ? "" : "k" + random.nextInt(keys);
        String key = start.isEmpty() ? "k0" : start;
        end = isOne ? key + "\0" : isWhole || random.nextBoolean() ? "" : "l";
        KeySpan span =
                isOne
                        ? KeySpan.ofKey(keyspace, Bytes.utf8(key))
                        : KeySpan.ofRange(keyspace, Bytes.utf8(start), Bytes.utf8(end));
        selector =
                new WatchSelector(
                        span,
                        isWhole || random.nextInt(3) > 0
                                ? WatchSelector.Kinds.ALL
                                : WatchSelector.Kinds.values()[random.nextInt(3)],
                        Previous.of(random.nextInt(2) == 0));
        level =
                random.nextInt(3) == 0
                        ? ReplicaInput.ReadLevel.EVENTUAL
                        : ReplicaInput.ReadLevel.LINEARIZABLE;
        progressNanos = (50 + random.nextInt(800)) * MILLISECOND;
        paceNanos = Randomness.logarithmic(random, 1_000, 20 * MILLISECOND);
    }

    /** Makes this a watcher of the old cluster, which has shown it all up to a revision. */
    public void hasSeen(long revision) {
        from = revision + 1;
        floor = 0;
        hasSeenLostChanges = world.history().gap().contains(revision);
    }

    public void begin() {
        beginFrom(from);
        world.scheduler().after(restartsAfter(), this::restart);
    }

    private void beginFrom(long revision) {
        if (isClosed) return;
        attempt = Optional.empty();
        begunFrom = revision;
        long now = world.nowNanos();
        long timeout = 500 * MILLISECOND + random.nextLong(5_000 * MILLISECOND);
        machine = new WatchMachine<>(client.routing(), revision, progressNanos, now + timeout);
        world.hit(Situation.WATCH_BEGAN);
        step(new WatchInput.Started<>());
    }

    private long restartsAfter() {
        return 200 * MILLISECOND + random.nextLong(4_000 * MILLISECOND);
    }

    /** Whoever has dealt with what he was shown may begin again behind it. */
    private void restart() {
        if (isStopped) return;
        step(new WatchInput.Cancelled<>());
        world.scheduler().after(restartsAfter(), this::restart);
    }

    /** From now on he stays. */
    public void stop() {
        isStopped = true;
    }

    /** Ends the watch for good. */
    public void close() {
        isStopped = true;
        isClosed = true;
        if (machine != null) step(new WatchInput.Cancelled<>());
    }

    private void step(WatchInput<KeyEvent> input) {
        if (machine.isEnded()) return;
        var stepped = machine;
        List<WatchEffect<KeyEvent>> effects = machine.step(world.nowNanos(), input);
        if (!machine.isEnded()) armTimer();
        for (WatchEffect<KeyEvent> effect : effects) {
            if (machine == stepped) carryOut(effect);
        }
    }

    private void carryOut(WatchEffect<KeyEvent> effect) {
        switch (effect) {
            case WatchEffect.Open<KeyEvent>(Endpoint to, long revision) -> {
                if (revision > 0 && !shown.isEmpty()) world.hit(Situation.WATCH_RESUMED);
                isAhead = world.swarm().size() == 1 && !world.history().wasHeld(revision - 1);
                var request =
                        new SimulatedWatchStream.Wish(selector, revision, level, progressNanos);
                var opened = new SimulatedWatchStream(client.link(to), request, this);
                attempt = Optional.of(opened);
                opened.begin();
            }
            case WatchEffect.Abandon<KeyEvent> _ -> attempt.orElseThrow().abandon();
            case WatchEffect.Deliver<KeyEvent>(long revision, List<KeyEvent> events) -> {
                var seen = new Shown.Revision(revision, events.stream().map(this::event).toList());
                world.event("shown", Trace.CLIENTS + number, revision, seen);
                shown.add(seen);
                listener.ifPresent(its -> its.advanced(revision, events));
            }
            case WatchEffect.Progress<KeyEvent>(long through) -> {
                shown.add(new Shown.Mark(through));
                listener.ifPresent(its -> its.advanced(through, List.of()));
            }
            case WatchEffect.Fail<KeyEvent>(Failure failure) -> failed(failure);
        }
    }

    /** No watch ends that might go on: he could not begin, or gave up himself. */
    private void failed(Failure failure) {
        boolean isEarly = isAhead && failure.reason() == Reason.FUTURE_REVISION;
        boolean couldNotBegin =
                machine.next() == begunFrom && (isEarly || !IS_FINAL.contains(failure.reason()));
        if (failure.reason() == Reason.COMPACTED) {
            compacted();
            return;
        }
        if (failure.reason() == Reason.KEYSPACE_NOT_FOUND) {
            InvariantViolation.require(
                    !isKeyspaceLive(),
                    "watcher %d is told that keyspace %d is gone",
                    number,
                    keyspace);
            world.hit(Situation.WATCH_OUTLIVED_ITS_KEYSPACE);
            isOver = true;
            return;
        }
        InvariantViolation.require(
                failure.reason() == Reason.CANCELLED || couldNotBegin || isLost(failure),
                "watcher %d, who was shown all before %d, is told %s",
                number,
                machine.next(),
                failure);
        long next = machine.next();
        world.scheduler().after(1 + random.nextLong(500 * MILLISECOND), () -> beginFrom(next));
    }

    /** What he lacks is given up: he begins anew where the past begins. */
    private void compacted() {
        long restored = hasSeenLostChanges ? world.history().gap().end() : 0;
        long compacted = Math.max(restored, world.history().state().compacted());
        if (hasSeenLostChanges) world.hit(Situation.LOST_WATCH_REFUSED);
        hasSeenLostChanges = false;
        InvariantViolation.require(
                machine.next() < compacted,
                "watcher %d is told that changes from %d on are given up: they are from %d on",
                number,
                machine.next(),
                compacted);
        world.hit(Situation.WATCH_COMPACTED);
        listener.ifPresent(Listener::missedChanges);
        before.add(watched());
        shown.clear();
        from = compacted;
        floor = 0;
        world.scheduler().after(1 + random.nextLong(500 * MILLISECOND), () -> beginFrom(compacted));
    }

    /** Where any number of disks may be lost, what he was shown may be gone with them. */
    private boolean isLost(Failure failure) {
        return world.swarm().diskLosses() == SwarmConfig.DiskLosses.UNBOUNDED
                && failure.reason() == Reason.FUTURE_REVISION;
    }

    private Shown.Event event(KeyEvent event) {
        return new Shown.Event(
                text(event.key()),
                event.version().map(version -> hex(version.value())),
                event.previous().map(version -> hex(version.value())));
    }

    public static String text(Bytes key) {
        return new String(key.toArray(), StandardCharsets.UTF_8);
    }

    public static String hex(Bytes value) {
        return HexFormat.of().formatHex(value.toArray());
    }

    private void armTimer() {
        long due = machine.dueNanos();
        if (timerNanos <= due) return;
        timerNanos = due;
        world.scheduler().at(due, () -> timerFires(due));
    }

    private void timerFires(long due) {
        if (timerNanos != due) return;
        timerNanos = Long.MAX_VALUE;
        if (machine.isEnded()) return;
        if (world.nowNanos() < machine.dueNanos()) armTimer();
        else
            step(
                    new WatchInput.Elapsed<>(
                            attempt.map(SimulatedWatchStream::sent).orElse(Sent.NEVER)));
    }

    @Override
    public void arrived(SimulatedWatchStream which, WatchBatch sending) {
        if (isOld(which)) return;
        InvariantViolation.require(
                !hasSeenLostChanges,
                "watcher %d goes on after changes that a restore lost",
                number);
        RestoreGap gap = world.history().gap();
        if (gap.saved() > 0
                && machine.next() > 0
                && machine.next() <= gap.saved() + 1
                && sending.through() >= gap.end()) {
            world.hit(Situation.WATCH_CROSSED_A_RESTORE);
        }
        List<WatchInput.Dated<KeyEvent>> events = new ArrayList<>();
        for (KeyEvent event : sending.events()) {
            events.add(new WatchInput.Dated<>(event.change().revision(), event));
        }
        step(new WatchInput.Arrived<>(events, sending.through()));
        world.scheduler()
                .after(
                        Randomness.exponential(random, paceNanos),
                        () -> {
                            which.taken();
                            if (!isOld(which)) step(new WatchInput.Listening<>());
                        });
    }

    @Override
    public void ended(SimulatedWatchStream which, WatchInput<KeyEvent> input) {
        if (!isOld(which)) step(input);
    }

    private boolean isOld(SimulatedWatchStream which) {
        return attempt.isEmpty() || attempt.get() != which || machine.isEnded();
    }

    /** Whether he was shown everything up to a revision, or told that there is nothing any more. */
    public boolean isThrough(long revision) {
        return isKeyspaceLive() ? machine.next() > revision : isOver;
    }

    private boolean isKeyspaceLive() {
        return world.history().state().keyspaces().isLive(keyspace);
    }

    public int keyspace() {
        return keyspace;
    }

    /** What he was shown, in as many watches as he had to begin anew. */
    public List<Watched> all() {
        List<Watched> all = new ArrayList<>(before);
        all.add(watched());
        return all;
    }

    private Watched watched() {
        return new Watched(
                "watcher " + number,
                selector.span().isOneKey() && start.isEmpty() ? "k0" : start,
                end,
                from,
                floor,
                switch (selector.kinds()) {
                    case ALL -> Watched.Kinds.ALL;
                    case PUTS -> Watched.Kinds.PUTS;
                    case DELETES -> Watched.Kinds.DELETES;
                },
                switch (selector.previous()) {
                    case WANTED -> Watched.Previous.SHOWN;
                    case LEFT_OUT -> Watched.Previous.LEFT_OUT;
                },
                shown);
    }
}
