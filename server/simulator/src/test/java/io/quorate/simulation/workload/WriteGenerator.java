package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.core.command.Version;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.WrittenValues;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Generates one caller's writes to the shared keys: one key, unconditionally; one key, if it is
 * still what the caller saw last; or several at once, with reads in between.
 */
final class WriteGenerator {

    /** A transaction has keys to choose from even where the callers share few. */
    private static final int KEYS_TOGETHER = 4;

    private static final int STEPS_MAX = 6;

    /** How many keys are removed at once, at most. */
    private static final int RANGE_KEYS_MAX = 4;

    private static final int BYTES_MAX = 2_000;

    /** All values of a request together fit in the smallest batch of a journal. */
    private static final int BYTES_MAX_OF_SEVERAL = 400;

    /** How long a key is to live that is put for a time. */
    private static final long TTL_NANOS_MIN = 50_000_000;

    private static final long TTL_NANOS_MAX = 1_000_000_000;

    private record Seen(long modRevision, Bytes value) {}

    private final World world;
    private final ResponseCheck responseCheck;
    private final LeaseRegistry leases;
    private final SplittableRandom random;
    private final Map<Bytes, Optional<Seen>> lastSeen = new TreeMap<>();

    WriteGenerator(World world, ResponseCheck responseCheck, LeaseRegistry leases, int number) {
        this.world = world;
        this.responseCheck = responseCheck;
        this.leases = leases;
        random = world.randomness().of("writes", number);
    }

    Bytes anyKey() {
        return key(random.nextInt(world.swarm().keys()));
    }

    private static Bytes key(int number) {
        return Bytes.utf8("k" + number);
    }

    /** The next write. */
    Operation.Request any() {
        double kind = random.nextDouble();
        SwarmConfig.Mix mix = world.swarm().mix();
        if (kind < mix.conditional()) return conditional(anyKey());
        if (kind < mix.conditional() + mix.together()) return together();
        return random.nextInt(40) == 0 ? removal() : change(anyKey(), BYTES_MAX);
    }

    /** Some keys that stand beside one another, all at once. */
    private Operation.Request removal() {
        List<Bytes> keys = new ArrayList<>();
        for (int i = 0; i < world.swarm().keys(); i++) keys.add(key(i));
        keys.sort(Comparator.naturalOrder());
        int first = random.nextInt(keys.size());
        int behind = Math.min(keys.size(), first + 1 + random.nextInt(RANGE_KEYS_MAX));
        return new Operation.Request.DeleteRange(List.copyOf(keys.subList(first, behind)));
    }

    private Operation.Step change(Bytes key, int bytesMax) {
        return random.nextInt(8) == 0 ? new Operation.Request.Delete(key) : put(key, bytesMax);
    }

    private Operation.Step put(Bytes key, int bytesMax) {
        boolean isLeased = random.nextDouble() < world.swarm().mix().leased();
        if (!isLeased) return new Operation.Request.Put(key, value(bytesMax));
        if (random.nextInt(3) > 0) {
            return new Operation.Request.Put(key, value(bytesMax), leases.any(random), 0);
        }
        long ttl = Randomness.logarithmic(random, TTL_NANOS_MIN, TTL_NANOS_MAX);
        return new Operation.Request.Put(key, value(bytesMax), 0, ttl);
    }

    private Bytes value(int bytesMax) {
        int bytes = random.nextInt(10) == 0 ? random.nextInt(bytesMax) : random.nextInt(60);
        return WrittenValues.of(responseCheck.next(), bytes);
    }

    private Operation.Request conditional(Bytes key) {
        Optional<Seen> seen = lastSeen.getOrDefault(key, Optional.empty());
        if (random.nextInt(10) == 0) seen = Optional.empty();
        Operation.Condition condition =
                seen.isEmpty()
                        ? new Operation.Condition.IsAbsent()
                        : random.nextBoolean()
                                ? new Operation.Condition.HasRevision(seen.get().modRevision())
                                : new Operation.Condition.HasValue(seen.get().value());
        return new Operation.Request.PutIf(key, condition, value(BYTES_MAX_OF_SEVERAL));
    }

    /** Changes no key twice, as a transaction must not, and reads any. */
    private Operation.Request together() {
        List<Bytes> keys = new ArrayList<>();
        for (int i = 0; i < Math.max(KEYS_TOGETHER, world.swarm().keys()); i++) keys.add(key(i));
        List<Operation.Step> steps = new ArrayList<>();
        steps.add(put(anyOf(keys), BYTES_MAX_OF_SEVERAL));
        for (int i = 1 + random.nextInt(STEPS_MAX - 1); i > 0; i--) {
            int place = random.nextInt(steps.size() + 1);
            boolean isChange = random.nextInt(4) > 0 && !keys.isEmpty();
            steps.add(place, isChange ? change(anyOf(keys), BYTES_MAX_OF_SEVERAL) : read());
        }
        return new Operation.Request.Txn(steps);
    }

    private Bytes anyOf(List<Bytes> keys) {
        return keys.remove(random.nextInt(keys.size()));
    }

    private Operation.Step read() {
        return random.nextInt(3) == 0
                ? new Operation.Request.Range(new Operation.Level.Linearizable())
                : new Operation.Request.Get(anyKey(), new Operation.Level.Linearizable());
    }

    /** The caller got a response: it is what the next condition will rest on. */
    void saw(Operation.Request request, Operation.Reply reply) {
        switch (reply) {
            case Operation.Reply.Done(long revision) -> {
                switch (request) {
                    case Operation.Request.Put put -> saw(put.key(), revision, put.value());
                    case Operation.Request.PutIf put -> saw(put.key(), revision, put.value());
                    case Operation.Request.Delete _,
                            Operation.Request.DeleteRange _,
                            Operation.Request.Get _,
                            Operation.Request.Range _,
                            Operation.Request.Txn _,
                            Operation.Request.Fenced _ ->
                            throw new AssertionError(request + " is answered with " + reply);
                }
            }
            case Operation.Reply.Deleted _ ->
                    lastSeen.put(((Operation.Request.Delete) request).key(), Optional.empty());
            case Operation.Reply.DeletedAll _ -> {
                for (Bytes key : ((Operation.Request.DeleteRange) request).keys()) {
                    lastSeen.put(key, Optional.empty());
                }
            }
            case Operation.Reply.Found found ->
                    saw(((Operation.Request.Get) request).key(), found.version());
            case Operation.Reply.Unmet unmet ->
                    saw(((Operation.Request.PutIf) request).key(), unmet.version());
            case Operation.Reply.FoundAll all -> {
                for (var each : all.versions()) saw(each.key(), Optional.of(each.version()));
            }
            case Operation.Reply.Each each -> {
                List<Operation.Step> steps = ((Operation.Request.Txn) request).steps();
                for (int i = 0; i < steps.size(); i++) saw(steps.get(i), each.steps().get(i));
            }
        }
    }

    private void saw(Bytes key, Optional<Version> version) {
        lastSeen.put(key, version.map(its -> new Seen(its.modRevision(), its.value())));
    }

    private void saw(Bytes key, long revision, Bytes value) {
        lastSeen.put(key, Optional.of(new Seen(revision, value)));
    }
}
