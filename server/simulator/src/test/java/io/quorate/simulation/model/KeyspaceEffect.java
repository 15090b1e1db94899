package io.quorate.simulation.model;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Keys;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Usage;
import io.quorate.core.engine.LogId;
import io.quorate.simulation.model.KeyspacesModel.Held;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The atomic effect of one change on the keyspaces other than the default one. */
final class KeyspaceEffect {

    /** A key is put, or deleted. */
    record Made(int keyspace, Bytes key, Optional<Bytes> value) {}

    private final Map<Integer, KeyspacesModel.Space> spaces;
    private final LeaseModel leases;
    private final LogId id;
    private final long before;
    private final Map<Integer, Map<Bytes, Held>> changed = new LinkedHashMap<>();
    private final List<Long> ttlNanos = new ArrayList<>();
    private final List<Made> made = new ArrayList<>();
    private Optional<Rejection> objection = Optional.empty();
    private boolean isOne;

    /**
     * @param spaces those that are there before
     * @param id of the entry
     * @param before the revision of the state before
     */
    KeyspaceEffect(
            Map<Integer, KeyspacesModel.Space> spaces, LeaseModel leases, LogId id, long before) {
        this.spaces = spaces;
        this.leases = leases;
        this.id = id;
        this.before = before;
    }

    /** That of the state behind it. */
    long revision() {
        return isOne ? before + 1 : before;
    }

    /** Whether there is a change, to which nothing is to be objected. */
    boolean isDone() {
        return isOne && objection.isEmpty();
    }

    /** What the keyspaces that it changes hold behind it. */
    Map<Integer, Map<Bytes, Held>> changed() {
        return changed;
    }

    /** How long the keys are to live that it puts for a time, in its order. */
    List<Long> ttlNanos() {
        return ttlNanos;
    }

    /** What it does, in its order. */
    List<Made> made() {
        return made;
    }

    /** Says what it comes to. */
    Outcome change(Command.Change change) {
        Outcome outcome = step(change);
        changed.forEach((keyspace, keys) ->
                requireCapacity(spaces.get(keyspace), spaces.get(keyspace).with(keys)));
        return objection.isPresent() ? new Outcome.Refused(objection.get()) : outcome;
    }

    /** Who has too much already may not have more; less he may. */
    private void requireCapacity(KeyspacesModel.Space was, KeyspacesModel.Space is) {
        KeyspaceLimits limits = was.limits();
        Usage less = was.usage();
        Usage more = is.usage();
        boolean hasManyKeys = limits.keysMax() > 0 && more.keys() > limits.keysMax();
        boolean hasManyBytes = limits.bytesMax() > 0 && more.bytes() > limits.bytesMax();
        if ((hasManyKeys && more.keys() > less.keys())
                || (hasManyBytes && more.bytes() > less.bytes())) {
            object(new Rejection.KeyspaceFull(was.name(), limits));
        }
    }

    private void object(Rejection first) {
        if (objection.isEmpty()) objection = Optional.of(first);
    }

    private Optional<Map<Bytes, Held>> keys(int keyspace) {
        KeyspacesModel.Space space = spaces.get(keyspace);
        if (space == null) {
            object(new Rejection.UnknownKeyspace(keyspace));
            return Optional.empty();
        }
        Map<Bytes, Held> keys = changed.get(keyspace);
        return Optional.of(keys == null ? new TreeMap<>(space.keys()) : keys);
    }

    /** Of several that are full, that is named which was changed first. */
    private void changed(int keyspace, Map<Bytes, Held> keys) {
        changed.putIfAbsent(keyspace, keys);
        isOne = true;
    }

    private Outcome step(Operation operation) {
        return switch (operation) {
            case Command.Put put -> put(put);
            case Command.Delete delete -> delete(delete);
            case Command.Txn txn -> {
                if (!txn.compares().stream()
                        .allMatch(compare ->
                                keys(compare.keys().keyspace())
                                        .filter(keys -> holds(compare, keys))
                                        .isPresent()))
                    yield new Outcome.Txn(revision(), Outcome.Branch.FAILURE, List.of());
                List<Outcome> results = new ArrayList<>();
                for (Operation each : txn.success()) {
                    if (objection.isEmpty()) results.add(step(each));
                }
                yield new Outcome.Txn(revision(), Outcome.Branch.SUCCESS, results);
            }
            default -> throw new AssertionError("nobody asks for " + operation);
        };
    }

    private Outcome put(Command.Put put) {
        Optional<Map<Bytes, Held>> keys = keys(put.keyspace());
        if (keys.isEmpty()) return new Outcome.Nothing();
        long max = spaces.get(put.keyspace()).limits().valueBytesMax();
        if (max > 0 && put.value().size() > max) object(new Rejection.ValueTooLarge(max));
        long lease = put.ttlNanos() == 0 ? put.lease() : lease(put.ttlNanos());
        boolean isUnknown = put.lease() != 0 && !leases.isLive(put.lease());
        if (isUnknown) object(new Rejection.UnknownLease(put.lease()));
        changed(put.keyspace(), keys.get());
        Held was = keys.get().get(put.key());
        long created = was == null ? revision() : was.created();
        keys.get().put(put.key(), new Held(put.value(), lease, created));
        made.add(new Made(put.keyspace(), put.key(), Optional.of(put.value())));
        return new Outcome.Put(revision(), Optional.empty());
    }

    /** That which is made for one key. */
    private long lease(long lifeNanos) {
        ttlNanos.add(lifeNanos);
        return LeaseModel.ofOneKey(id, ttlNanos.size() - 1);
    }

    private Outcome delete(Command.Delete delete) {
        Optional<Map<Bytes, Held>> keys = keys(delete.keys().keyspace());
        if (keys.isEmpty()) return new Outcome.Nothing();
        List<Bytes> ended = List.copyOf(among(delete.keys(), keys.get()).keySet());
        if (!ended.isEmpty()) changed(delete.keys().keyspace(), keys.get());
        for (Bytes key : ended) {
            keys.get().remove(key);
            made.add(new Made(delete.keys().keyspace(), key, Optional.empty()));
        }
        return new Outcome.Deleted(revision(), ended.size());
    }

    static boolean contains(Keys keys, Bytes key) {
        return switch (keys) {
            case Keys.One one -> one.key().equals(key);
            case Keys.Range(int _, Bytes start, Bytes end) ->
                    start.compareTo(key) <= 0 && (end.isEmpty() || key.compareTo(end) < 0);
        };
    }

    static Map<Bytes, Held> among(Keys keys, Map<Bytes, Held> all) {
        Map<Bytes, Held> some = new TreeMap<>(all);
        some.keySet().removeIf(key -> !contains(keys, key));
        return some;
    }

    /** Callers ask for a value, or for no key at all. */
    static boolean holds(Compare compare, Map<Bytes, Held> all) {
        Collection<Held> found = among(compare.keys(), all).values();
        return compare.test() instanceof Compare.Test.Value value
                ? !found.isEmpty()
                        && found.stream().allMatch(held -> held.value().equals(value.operand()))
                : found.isEmpty();
    }
}
