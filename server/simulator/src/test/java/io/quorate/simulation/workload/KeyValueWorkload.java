package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.core.command.Version;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.ExactlyOnceClient;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.SessionPool;
import io.quorate.simulation.client.SimulatedCaller;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.client.SimulatedSession;
import io.quorate.simulation.client.WrittenValues;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.World;

import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The operations of one caller, one after the other until it is stopped: reads and writes of keys
 * that all share; or a list under a key of its own, which it reads and then writes longer; or
 * operations on counters.
 */
public final class KeyValueWorkload implements Participant, SimulatedCaller.Listener {

    /** A list longer than this is begun anew. */
    private static final int LIST_BYTES_MAX = 400;

    /** What a caller waits between two operations once the run has had enough of them. */
    private static final long SLOW_NANOS = 200_000_000;

    private final SimulatedCaller caller;
    private final World world;
    private final ResponseCheck responseCheck;
    private final SplittableRandom random;
    private final boolean keepsList;
    private final boolean counts;
    private final WriteGenerator writes;
    private final double writing;
    private final double eventual;
    private final SessionPool sessions;
    private final Optional<SimulatedCache> cache;
    private final SplittableRandom freshness;
    private final Optional<SimulatedSession> own;
    private Optional<CounterOperation> counting = Optional.empty();
    private boolean isStopped;

    /**
     * @param registrant who numbers its writes, if its client has that done
     * @param number unique among all callers of the run
     */
    public KeyValueWorkload(
            SimulatedClient client,
            World world,
            ResponseCheck responseCheck,
            SessionPool sessions,
            Optional<ExactlyOnceClient> registrant,
            Optional<SimulatedCache> cache,
            LeaseRegistry leases,
            int number) {
        this.world = world;
        this.cache = cache;
        this.responseCheck = responseCheck;
        random = world.randomness().of("workload", number);
        caller = new SimulatedCaller(client, world, responseCheck, number, registrant, this);
        keepsList = random.nextInt(5) == 0;
        counts = random.nextDouble() < world.swarm().mix().counting();
        writes = new WriteGenerator(world, responseCheck, leases, number);
        writing = 0.2 + random.nextDouble(0.7);
        eventual = random.nextDouble(0.6);
        this.sessions = sessions;
        freshness = world.randomness().of("freshness", number);
        boolean isInSession = !keepsList && !counts && freshness.nextInt(5) < 3;
        own = isInSession ? Optional.of(sessions.begin()) : Optional.empty();
    }

    @Override
    public void begin() {
        world.scheduler().after(think(), this::next);
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public boolean isIdle() {
        return !caller.isCalling();
    }

    /** Callers that have had their share are in no hurry: the faults go on without them too. */
    private long think() {
        boolean isEarly =
                responseCheck.begun() * SwarmConfig.busy(world.swarm().groups())
                        > 3 * world.swarm().operationsMin() / 2;
        long usual = world.swarm().thinkNanos();
        return Randomness.exponential(random, isEarly ? SLOW_NANOS : usual);
    }

    private void next() {
        if (isStopped) return;
        Optional<SimulatedSession> session = own.map(sessions::next);
        Operation.Request request = keepsList ? readList() : counts ? count() : anything(session);
        if (!keepsList
                && !counts
                && cache.filter(its -> its.serves(caller.number(), request, session)).isPresent()) {
            world.scheduler().after(think(), this::next);
            return;
        }
        caller.call(request, session.filter(_ -> !isBounded(request)), timeout());
    }

    private long timeout() {
        return Randomness.logarithmic(random, 100_000_000, 3_000_000_000L);
    }

    private Operation.Request anything(Optional<SimulatedSession> session) {
        if (random.nextDouble() < writing) return writes.any();
        if (random.nextInt(10) == 0) return new Operation.Request.Range(level(session));
        return new Operation.Request.Get(writes.anyKey(), level(session));
    }

    private Operation.Request count() {
        // The checkers count from zero, so a restored cluster gets new counters.
        String name = world.history().gap().epoch() == 0 ? "count" : "count anew";
        Bytes key = Bytes.utf8(name + random.nextInt(world.swarm().mix().counters()));
        CounterOperation begun =
                random.nextDouble() < writing
                        ? new CounterIncrement(
                                responseCheck, caller.number(), key, level(Optional.empty()))
                        : new CounterRead(
                                responseCheck, caller.number(), key, level(Optional.empty()));
        counting = Optional.of(begun);
        return begun.first();
    }

    private Operation.Level level(Optional<SimulatedSession> session) {
        boolean isEventual = random.nextDouble() < eventual;
        if (freshness.nextInt(8) == 0) {
            long nanos = Randomness.logarithmic(freshness, 1_000_000, 2_000_000_000);
            return new Operation.Level.Bounded(nanos);
        }
        if (session.isPresent()) {
            return session.get().level(Randomness.logarithmic(freshness, 1_000_000, 2_000_000_000));
        }
        return isEventual ? new Operation.Level.Eventual() : new Operation.Level.Linearizable();
    }

    /** It asks for a time and not for what the session has met, so it is none of its reads. */
    private static boolean isBounded(Operation.Request request) {
        return switch (request) {
            case Operation.Request.Get get -> get.level() instanceof Operation.Level.Bounded;
            case Operation.Request.Range range -> range.level() instanceof Operation.Level.Bounded;
            case Operation.Request.Put _,
                    Operation.Request.Delete _,
                    Operation.Request.DeleteRange _,
                    Operation.Request.PutIf _,
                    Operation.Request.Txn _,
                    Operation.Request.Fenced _ ->
                    false;
        };
    }

    private Bytes listKey() {
        return Bytes.utf8("list" + caller.number());
    }

    private Operation.Request readList() {
        return new Operation.Request.Get(listKey(), new Operation.Level.Linearizable());
    }

    @Override
    public void ended(Operation operation, Optional<Operation.Reply> reply) {
        reply.ifPresent(its -> writes.saw(operation.request, its));
        Optional<Operation.Request> next = counting.flatMap(its -> its.after(operation, reply));
        if (next.isPresent()) {
            caller.call(next.get(), Optional.empty(), timeout());
            return;
        }
        counting = Optional.empty();
        boolean isListRead = keepsList && operation.request instanceof Operation.Request.Get;
        if (isListRead && reply.isPresent() && !isStopped) {
            append(((Operation.Reply.Found) reply.get()).version().map(Version::value));
        } else {
            world.scheduler().after(think(), this::next);
        }
    }

    private void append(Optional<Bytes> found) {
        Bytes list = found.filter(value -> value.size() < LIST_BYTES_MAX).orElse(Bytes.EMPTY);
        Bytes longer = WrittenValues.appended(responseCheck.next(), list);
        caller.call(new Operation.Request.Put(listKey(), longer), Optional.empty(), timeout());
    }
}
