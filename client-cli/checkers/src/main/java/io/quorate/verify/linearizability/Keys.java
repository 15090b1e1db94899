package io.quorate.verify.linearizability;

import static java.util.Comparator.comparingLong;

import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

final class Keys {

    private Keys() {}

    /**
     * Groups the operations by key, and omits non-linearizable reads. A range read becomes a get of
     * each of its keys. A transaction is split into its steps, and its range reads are dropped.
     */
    static SortedMap<String, List<Operation>> split(History history) {
        TreeMap<String, List<Operation>> keys = new TreeMap<>();
        for (Operation operation : history.operations()) {
            Invocation invocation = operation.invocation();
            if (invocation.readLevel().orElse(Level.LINEARIZABLE) != Level.LINEARIZABLE) continue;
            invocation.onlyKey().ifPresent(key -> of(key, keys).add(operation));
            if (invocation instanceof Invocation.Transaction(List<Invocation> steps)) {
                spread(operation, steps, keys);
            }
        }
        for (Operation operation : history.operations()) {
            if (operation.invocation() instanceof Invocation.Range range
                    && range.level() == Level.LINEARIZABLE) {
                spread(operation, range, keys);
            }
        }
        keys.values().forEach(ofKey -> ofKey.sort(comparingLong(Operation::invoked)));
        return keys;
    }

    private static List<Operation> of(String key, Map<String, List<Operation>> keys) {
        return keys.computeIfAbsent(key, _ -> new ArrayList<>());
    }

    private static void spread(
            Operation operation, List<Invocation> steps, Map<String, List<Operation>> keys) {
        for (int i = 0; i < steps.size(); i++) {
            Invocation step = steps.get(i);
            if (step.onlyKey().isEmpty()) continue;
            Outcome outcome = operation.outcome();
            if (outcome instanceof Outcome.Ok(Response.Each each, long revision))
                outcome = new Outcome.Ok(each.steps().get(i), revision);
            of(step.onlyKey().get(), keys).add(as(operation, step, outcome));
        }
    }

    private static void spread(
            Operation operation,
            Invocation.Range range,
            NavigableMap<String, List<Operation>> keys) {
        if (!(operation.outcome() instanceof Outcome.Ok(Response.Pairs all, long revision))) return;
        Map<String, Response.Pair> found = new TreeMap<>();
        for (Response.Pair pair : all.pairs()) {
            found.put(pair.key(), pair);
            keys.computeIfAbsent(pair.key(), key -> new ArrayList<>());
        }
        var within =
                range.end().isEmpty()
                        ? keys.tailMap(range.start(), true)
                        : keys.subMap(range.start(), true, range.end(), false);
        for (Map.Entry<String, List<Operation>> key : within.entrySet()) {
            Response.Pair pair = found.get(key.getKey());
            Response returned =
                    pair == null
                            ? new Response.Absent()
                            : new Response.Found(pair.value(), pair.modRevision());
            var get = new Invocation.Get(key.getKey(), Level.LINEARIZABLE);
            key.getValue().add(as(operation, get, new Outcome.Ok(returned, revision)));
        }
    }

    private static Operation as(Operation whole, Invocation part, Outcome outcome) {
        return new Operation(
                whole.id(),
                whole.client(),
                whole.session(),
                whole.sequence(),
                part,
                whole.invoked(),
                whole.completed(),
                whole.invokedNanos(),
                whole.endedNanos(),
                outcome);
    }

    /** Chooses a key's model (list, counter or register) from the kinds of its operations. */
    static Model<?> model(String key, List<Operation> operations) {
        boolean isList = false;
        boolean isCounter = false;
        boolean isRegister = false;
        for (Operation operation : operations) {
            switch (operation.invocation()) {
                case Invocation.Append _, Invocation.ReadList _ -> isList = true;
                case Invocation.Add _, Invocation.ReadCounter _ -> isCounter = true;
                case Invocation.Get _, Invocation.Put _, Invocation.Delete _ -> isRegister = true;
                case Invocation.PutIf _, Invocation.Range _, Invocation.Transaction _ ->
                        isRegister = true;
            }
        }
        if ((isList ? 1 : 0) + (isCounter ? 1 : 0) + (isRegister ? 1 : 0) > 1) {
            throw new IllegalArgumentException("key " + key + " is used in more than one way");
        }
        if (isList) return AppendList.of(operations);
        if (isCounter) return new Counter();
        return Register.ofRevisions(operations);
    }
}
