package io.quorate.simulation.workload;

import io.quorate.client.core.CacheLease;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Version;
import io.quorate.core.session.Floor;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.SimulatedCaller;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.client.SimulatedSession;
import io.quorate.simulation.client.SimulatedWatcher;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A client's copy of all keys, by the library's own {@link CacheLease}. Each hit goes to the
 * checkers as a read with bounded staleness, and as one of its session.
 */
public final class SimulatedCache implements Participant, SimulatedCaller.Listener {

    private static final long MILLISECOND = 1_000_000;
    private static final int CALLERS_FROM = 900;
    private static final int RENEWALS_PER_BOUND = 3;

    private final SimulatedClient client;
    private final World world;
    private final ResponseCheck responseCheck;
    private final SimulatedCaller caller;
    private final long boundNanos;
    private Optional<Copy> copy = Optional.empty();
    private boolean isStopped;

    public SimulatedCache(SimulatedClient client, World world, ResponseCheck responseCheck) {
        this.client = client;
        this.world = world;
        this.responseCheck = responseCheck;
        caller =
                new SimulatedCaller(
                        client,
                        world,
                        responseCheck,
                        CALLERS_FROM + client.number(),
                        Optional.empty(),
                        this);
        boundNanos =
                Randomness.logarithmic(world.randomness().of("cache", client.number()), 100, 2_000)
                        * MILLISECOND;
    }

    /** Loads the keys, or renews the lease. */
    @Override
    public void begin() {
        if (isStopped) return;
        var level = new Operation.Level.Linearizable();
        caller.call(
                copy.isEmpty()
                        ? new Operation.Request.Range(level)
                        : new Operation.Request.Get(Bytes.utf8("k0"), level),
                Optional.empty(),
                2 * boundNanos);
    }

    @Override
    public void stop() {
        isStopped = true;
        copy.ifPresent(its -> its.watcher.close());
    }

    @Override
    public boolean isIdle() {
        return !caller.isCalling();
    }

    @Override
    public void ended(Operation operation, Optional<Operation.Reply> reply) {
        if (isStopped) return;
        world.scheduler().after(boundNanos / RENEWALS_PER_BOUND, this::begin);
        if (reply.isEmpty()) return;
        var sent = new CacheLease.Moment(operation.begunNanos, 0);
        if (reply.get() instanceof Operation.Reply.FoundAll all)
            copy = Optional.of(new Copy(all, sent));
        else
            copy.ifPresent(
                    its -> its.lease.renew(sent, ((Operation.Reply.Found) reply.get()).revision()));
    }

    /** Answers a get that need not be linearizable, if it can. */
    boolean serves(int reader, Operation.Request request, Optional<SimulatedSession> session) {
        if (!(request instanceof Operation.Request.Get get)
                || get.level() instanceof Operation.Level.Linearizable
                || copy.isEmpty()) return false;
        Copy held = copy.get();
        if (!held.lease.isValid(new CacheLease.Moment(world.nowNanos(), 0))) {
            world.hit(Situation.CACHE_HAD_NO_LEASE);
            return false;
        }
        if (get.level() instanceof Operation.Level.InSession(Floor floor, long _)
                && floor.revision() > held.revision) {
            world.hit(Situation.CACHE_WAS_BEHIND_A_SESSION);
            return false;
        }
        world.hit(Situation.CACHE_HIT);
        if (held.revision < responseCheck.highestAnswered())
            world.hit(Situation.CACHE_HIT_WAS_STALE);
        long due = responseCheck.highestAnswered(world.nowNanos() - boundNanos, 0);
        InvariantViolation.require(
                held.revision >= due,
                "a cache serves revision %d, and %d is older than its bound",
                held.revision,
                due);
        var found =
                new Operation.Reply.Found(
                        held.revision, Optional.ofNullable(held.keys.get(get.key())), boundNanos);
        record(
                reader,
                new Operation.Request.Get(get.key(), new Operation.Level.Bounded(boundNanos)),
                Optional.empty(),
                found);
        if (get.level() instanceof Operation.Level.InSession) record(reader, get, session, found);
        return true;
    }

    private void record(
            int reader,
            Operation.Request get,
            Optional<SimulatedSession> session,
            Operation.Reply found) {
        responseCheck.done(
                world.nowNanos(),
                responseCheck.begin(world.nowNanos(), reader, get, session, Optional.empty()),
                found);
    }

    /** One load of the keys, and the watch that follows it. */
    private final class Copy implements SimulatedWatcher.Listener {

        private final Map<Bytes, Version> keys = new TreeMap<>();
        private final CacheLease lease;
        private final SimulatedWatcher watcher;
        private long revision;

        Copy(Operation.Reply.FoundAll loaded, CacheLease.Moment sent) {
            loaded.versions().forEach(each -> keys.put(each.key(), each.version()));
            revision = loaded.revision();
            lease = new CacheLease(boundNanos, sent, revision);
            watcher = new SimulatedWatcher(client, world, caller.number(), revision + 1, this);
            world.scheduler().after(1, watcher::begin);
        }

        @Override
        public void advanced(long through, List<KeyEvent> events) {
            for (KeyEvent event : events)
                event.version()
                        .ifPresentOrElse(
                                version -> keys.put(event.key(), version),
                                () -> keys.remove(event.key()));
            revision = through;
            lease.reach(through);
        }

        @Override
        public void missedChanges() {
            world.hit(Situation.CACHE_LOADED_AGAIN);
            watcher.close();
            copy = Optional.empty();
        }
    }
}
