package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.access.Access;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Right;
import io.quorate.core.command.Keys;
import io.quorate.core.command.RequiredPermissions;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.core.store.Store;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.watch.WatchBatch;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.replica.watch.WatchSignal;
import io.quorate.replica.watch.WatchSink;
import io.quorate.simulation.client.SimulatedWatcher;
import io.quorate.simulation.model.UsersModel;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;
import io.quorate.verify.watch.Change;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * One user's watch at one node, for a while. It must get each event before the first change of
 * rights that forbids it, and none after. A snapshot skips changes of rights: then the watch may
 * end earlier, or go on if it is allowed again. Its sink often makes it fall behind.
 */
final class UserWatch implements ReadCallback, WatchSink {

    private static final long LIFE_NANOS = 2_000_000_000;
    private static final long PROGRESS_NANOS = 50_000_000;
    private static final long STALL_NANOS_MAX = 200_000_000;
    private static final int PAST_REVISIONS_MAX = 20;

    private final World world;
    private final SimulatedHost host;
    private final Caller caller;
    private final Keys keys;
    private final SplittableRandom random;
    private final List<Change> received = new ArrayList<>();
    private SimulatedReplica replica;
    private Store storeAtStart;
    private long indexAtStart;
    private long from;
    private long id;
    private boolean isReady = true;

    UserWatch(World world, SimulatedHost host, Caller caller, Keys keys, SplittableRandom random) {
        this.world = world;
        this.host = host;
        this.caller = caller;
        this.keys = keys;
        this.random = random;
    }

    void begin() {
        host.ask(world.group(), new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, this));
    }

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        if (!state.keyspaces().isLive(keys.keyspace())) return;
        indexAtStart = state.applied().index();
        Access access = authorize(state);
        InvariantViolation.require(
                access == users().at(indexAtStart).judgeRead(caller, keys),
                "%s is %s at its start",
                this,
                access);
        if (access != Access.ALLOWED) return;
        replica = host.replica(world.group()).orElseThrow();
        storeAtStart = replica.store();
        from = Math.max(1, state.revision() + 1 - random.nextInt(PAST_REVISIONS_MAX));
        replica.watches()
                .open(WatchSelector.allOf(span()), from, PROGRESS_NANOS, this)
                .ifPresent(opened -> {
                    id = opened;
                    signalAfter(LIFE_NANOS, () -> new WatchSignal.Closed(id));
                });
    }

    private KeySpan span() {
        return switch (keys) {
            case Keys.One(int keyspace, Bytes key) -> KeySpan.ofKey(keyspace, key);
            case Keys.Range(int keyspace, Bytes start, Bytes end) ->
                    KeySpan.ofRange(keyspace, start, end);
        };
    }

    private void signalAfter(long nanos, Supplier<WatchSignal> signal) {
        world.scheduler()
                .after(
                        nanos,
                        () -> {
                            if (host.replica(world.group()).equals(Optional.of(replica)))
                                replica.post(new ReplicaInput.FromWatch(signal.get()));
                        });
    }

    @Override
    public void failed(Failure failure) {}

    /** As the gRPC layer judges. Only the checks use the model. */
    @Override
    public Access authorize(KeyValueMachine state) {
        return state.accounts()
                .authorize(caller, user -> RequiredPermissions.covers(Right.READ, keys, user));
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    @Override
    public void send(WatchBatch batch) {
        for (KeyEvent event : batch.events()) {
            received.add(
                    new Change(
                            event.change().revision(),
                            SimulatedWatcher.text(event.key()),
                            event.version().map(version -> SimulatedWatcher.hex(version.value()))));
        }
        long reached =
                Math.max(batch.through(), received.isEmpty() ? 0 : received.getLast().revision());
        long limit = denial().map(UsersModel.Period::revision).orElse(Long.MAX_VALUE);
        InvariantViolation.require(
                reached <= limit,
                "%s reaches revision %d, and lost its right at %d",
                this,
                reached,
                limit);
        if (random.nextInt(4) > 0) return;
        isReady = false;
        signalAfter(
                random.nextLong(STALL_NANOS_MAX),
                () -> {
                    isReady = true;
                    return new WatchSignal.Ready(id);
                });
    }

    /** The period from which on the watch must get nothing. */
    private Optional<UsersModel.Period> denial() {
        List<UsersModel.Period> periods = periods();
        int from = 0;
        for (int i = 0; hasInstalledSnapshot() && i < periods.size(); i++) {
            if (isAllowed(periods.get(i))) from = i;
        }
        return periods.stream().skip(from).filter(period -> !isAllowed(period)).findFirst();
    }

    @Override
    public void end(WatchEnd why) {
        if (!(why instanceof WatchEnd.Forbidden)) return;
        UsersModel.Period denial =
                periods().stream()
                        .filter(period -> !isAllowed(period))
                        .findFirst()
                        .orElseThrow(() ->
                                new InvariantViolation(
                                        this + " is ended, and never lost its right"));
        if (hasInstalledSnapshot()) {
            world.hit(Situation.WATCH_DENIED_AFTER_A_SNAPSHOT);
            return;
        }
        List<Change> before =
                world.history().state().changes(keys.keyspace()).stream()
                        .filter(change ->
                                change.revision() >= from && change.revision() <= denial.revision())
                        .filter(change -> isWatched(Bytes.utf8(change.key())))
                        .toList();
        InvariantViolation.require(
                received.equals(before), "%s got %s, and not %s", this, received, before);
        if (!before.isEmpty()) world.hit(Situation.WATCH_DENIED_AFTER_ITS_EVENTS);
    }

    private boolean isWatched(Bytes key) {
        return switch (keys) {
            case Keys.One one -> one.key().equals(key);
            case Keys.Range(_, Bytes start, Bytes end) ->
                    start.compareTo(key) <= 0 && (end.isEmpty() || key.compareTo(end) < 0);
        };
    }

    /** Those that the node has applied since the watch began. */
    private List<UsersModel.Period> periods() {
        return List.copyOf(users().periods(indexAtStart, replica.state().applied().index()));
    }

    private boolean isAllowed(UsersModel.Period period) {
        return period.rights().judgeRead(caller, keys) == Access.ALLOWED;
    }

    private boolean hasInstalledSnapshot() {
        return !replica.store().equals(storeAtStart);
    }

    private UsersModel users() {
        return world.history().state().users();
    }

    @Override
    public String toString() {
        return "the watch of %s on %s at %s in %s"
                .formatted(caller, keys, host.id(), world.group());
    }
}
