package io.quorate.simulation.check;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Version;
import io.quorate.replica.Scheduler;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.SimulatedSession;
import io.quorate.simulation.client.WrittenValues;
import io.quorate.simulation.model.KeyVersionsModel;
import io.quorate.simulation.workload.CounterHistory;
import io.quorate.verify.Condition;
import io.quorate.verify.History;
import io.quorate.verify.HistoryRecorder;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;
import io.quorate.verify.Verdict;
import io.quorate.verify.linearizability.Linearizability;
import io.quorate.verify.revision.RevisionOrder;
import io.quorate.verify.session.Guarantee;
import io.quorate.verify.session.Merge;
import io.quorate.verify.session.SessionGuarantees;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Records the history that the callers see, and runs the public checkers on it. They know nothing
 * of the committed history, so they and {@link ResponseCheck} check each other. A value is known by
 * the operation that wrote it.
 */
public final class ClientHistoryCheck {

    /** A change for which nobody asked, and which no node's state holds yet. */
    private record Unasked(int id, List<Response> responses, long revision) {}

    private final Scheduler scheduler;
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final Map<Long, Integer> ids = new TreeMap<>();
    private final List<Merge> merges = new ArrayList<>();
    private final Map<Long, Set<Guarantee>> promises = new TreeMap<>();
    private final Queue<Unasked> unasked = new ArrayDeque<>();
    private final List<Operation> unknown = new ArrayList<>();
    private final CounterHistory counters;

    /** Each such change has a client of its own, far above the callers' numbers. */
    private int nobody = Integer.MAX_VALUE;

    public ClientHistoryCheck(Scheduler scheduler) {
        this.scheduler = scheduler;
        counters = new CounterHistory(scheduler);
    }

    /** What is done to counters, as those who count mean it. */
    CounterHistory counters() {
        return counters;
    }

    /** A caller begins an operation; they are numbered as they begin. */
    void begins(Operation operation) {
        ids.put(
                operation.number,
                recorder.invoked(
                        scheduler.nowNanos(),
                        operation.caller,
                        operation.session.map(SimulatedSession::number).orElse(0),
                        0,
                        invocation(operation.request)));
    }

    /**
     * The end of a lease has removed keys: a change that no caller asked for. It begins when any
     * node is to apply it, and ends when one has, which a stalled store delays.
     */
    public void leaseTook(List<Bytes> keys, long revision) {
        List<Invocation> deletes = new ArrayList<>();
        List<Response> deleted = new ArrayList<>();
        for (Bytes key : keys) {
            deletes.add(new Invocation.Delete(key.toString()));
            deleted.add(new Response.Deleted());
        }
        unasked(deletes, deleted, revision);
    }

    /** Tells the checkers of the keys that a restored cluster begins with. */
    public void restored(KeyVersionsModel keys) {
        Map<Long, List<Invocation>> byRevision = new TreeMap<>();
        for (Bytes key : keys.ever()) {
            Optional<Version> live = keys.live(key).flatMap(KeyVersionsModel.Entry::version);
            if (live.isEmpty()) continue;
            byRevision
                    .computeIfAbsent(live.get().modRevision(), _ -> new ArrayList<>())
                    .add(new Invocation.Put(key.toString(), name(live.get().value())));
        }
        byRevision.forEach((revision, puts) ->
                unasked(puts, Collections.nCopies(puts.size(), new Response.Stored()), revision));
        applied(Long.MAX_VALUE);
    }

    private void unasked(List<Invocation> steps, List<Response> responses, long revision) {
        int id =
                recorder.invoked(scheduler.nowNanos(), nobody--, new Invocation.Transaction(steps));
        unasked.add(new Unasked(id, responses, revision));
    }

    /** A node's state has reached a revision. */
    public void applied(long revision) {
        while (!unasked.isEmpty() && unasked.peek().revision() <= revision) {
            Unasked done = unasked.poll();
            var outcome = new Outcome.Ok(new Response.Each(done.responses()), done.revision());
            recorder.completed(scheduler.nowNanos(), done.id(), outcome);
        }
    }

    /** A session is promised something. */
    public void promised(int session, Set<io.quorate.client.core.Guarantee> guarantees) {
        Set<Guarantee> named = EnumSet.noneOf(Guarantee.class);
        guarantees.forEach(each -> named.add(Guarantee.valueOf(each.name())));
        promises.put((long) session, named);
    }

    /** One session takes over what another has met. */
    public void merged(int into, int from) {
        merges.add(new Merge(into, from, recorder.mark()));
    }

    /** The caller has its response. */
    void done(Operation operation, Operation.Reply reply) {
        ended(operation, new Outcome.Ok(response(operation.request, reply), revision(reply)));
    }

    private static long revision(Operation.Reply reply) {
        return switch (reply) {
            case Operation.Reply.Done done -> done.revision();
            case Operation.Reply.Deleted deleted -> deleted.revision();
            case Operation.Reply.DeletedAll all -> all.revision();
            case Operation.Reply.Found found -> found.revision();
            case Operation.Reply.FoundAll all -> all.revision();
            case Operation.Reply.Unmet unmet -> unmet.revision();
            case Operation.Reply.Each each -> each.revision();
        };
    }

    private static Response response(Operation.Request request, Operation.Reply reply) {
        if (!(reply instanceof Operation.Reply.DeletedAll all)) return response(reply);
        Set<Bytes> removed = new TreeSet<>();
        for (KeyVersion each : all.previous()) removed.add(each.key());
        return new Response.Each(
                ((Operation.Request.DeleteRange) request)
                        .keys().stream()
                                .<Response>map(key ->
                                        removed.contains(key)
                                                ? new Response.Deleted()
                                                : new Response.Absent())
                                .toList());
    }

    private static Response response(Operation.Reply reply) {
        return switch (reply) {
            case Operation.Reply.Done _ -> new Response.Stored();
            case Operation.Reply.Deleted deleted ->
                    deleted.count() > 0 ? new Response.Deleted() : new Response.Absent();
            case Operation.Reply.DeletedAll all -> throw new AssertionError(all);
            case Operation.Reply.Found found -> found(found.version());
            case Operation.Reply.FoundAll all -> pairs(all.versions());
            case Operation.Reply.Unmet _ -> new Response.NotStored();
            case Operation.Reply.Each each ->
                    new Response.Each(
                            each.steps().stream().map(ClientHistoryCheck::response).toList());
        };
    }

    /** The caller was told that it was not done. */
    void notDone(Operation operation) {
        ended(operation, new Outcome.Fail());
    }

    /** The caller was told that nobody knows. */
    void unknown(Operation operation) {
        unknown.add(operation);
        ended(operation, new Outcome.Unknown());
    }

    private void ended(Operation operation, Outcome outcome) {
        recorder.completed(scheduler.nowNanos(), ids.get(operation.number), outcome);
    }

    /** Demands that what was seen is linearizable, right by its revisions, and as promised. */
    void verify() {
        applied(Long.MAX_VALUE);
        var history = recorder.history();
        verify(history, putsWithoutEffect());
        counters.verify();
        requireHolds(
                "what its sessions were promised",
                SessionGuarantees.check(history, merges, this::isPromised));
    }

    /** Demands of any history that it is linearizable, and right by its revisions. */
    public static void verify(History history) {
        verify(history, Set.of());
    }

    /**
     * @param needless unknown operations that a search may leave out once it has run out of steps.
     *     That proves no less, because an order need not contain an unknown operation
     */
    private static void verify(History history, Set<Integer> needless) {
        requireHolds(
                "linearizable",
                Linearizability.check(
                        history,
                        Linearizability.STEPS_MAX_DEFAULT,
                        all -> placesWithout(all, needless)));
        requireHolds("right by its revisions", RevisionOrder.check(history));
    }

    private Set<Integer> putsWithoutEffect() {
        Set<Integer> found = new TreeSet<>();
        for (Operation operation : unknown) {
            boolean deletes =
                    operation.request instanceof Operation.Request.Delete
                            || operation.request instanceof Operation.Request.DeleteRange;
            if (!deletes && operation.tookEffectAt == 0) found.add(ids.get(operation.number));
        }
        return found;
    }

    private static UnaryOperator<io.quorate.verify.Operation> placesWithout(
            History history, Set<Integer> needless) {
        UnaryOperator<io.quorate.verify.Operation> places = RevisionOrder.places(history);
        return one -> needless.contains(one.id()) ? leftOut(one) : places.apply(one);
    }

    private static io.quorate.verify.Operation leftOut(io.quorate.verify.Operation one) {
        return new io.quorate.verify.Operation(
                one.id(),
                one.client(),
                one.session(),
                one.sequence(),
                one.invocation(),
                one.invoked(),
                one.completed(),
                one.invokedNanos(),
                one.endedNanos(),
                new Outcome.Fail());
    }

    private boolean isPromised(io.quorate.verify.Operation operation, Guarantee guarantee) {
        return promises.getOrDefault(operation.session(), Set.of()).contains(guarantee);
    }

    private static void requireHolds(String what, Verdict verdict) {
        InvariantViolation.require(
                verdict.holds(), "what the clients saw is not known to be %s: %s", what, verdict);
    }

    private static Invocation invocation(Operation.Request request) {
        return switch (request) {
            case Operation.Request.Put(Bytes key, Bytes value, long _, long _) ->
                    new Invocation.Put(key.toString(), name(value));
            case Operation.Request.Delete(Bytes key) -> new Invocation.Delete(key.toString());
            case Operation.Request.DeleteRange(List<Bytes> keys) ->
                    new Invocation.Transaction(
                            keys.stream()
                                    .<Invocation>map(key -> new Invocation.Delete(key.toString()))
                                    .toList());
            case Operation.Request.Get(Bytes key, Operation.Level level) ->
                    new Invocation.Get(key.toString(), level(level));
            case Operation.Request.Range(Operation.Level level) ->
                    new Invocation.Range("", "", level(level));
            case Operation.Request.PutIf(Bytes key, Operation.Condition condition, Bytes value) ->
                    new Invocation.PutIf(key.toString(), condition(condition), name(value));
            case Operation.Request.Txn(List<Operation.Step> steps) ->
                    new Invocation.Transaction(
                            steps.stream().map(ClientHistoryCheck::invocation).toList());
            case Operation.Request.Fenced behind -> invocation(behind.change());
        };
    }

    private static Condition condition(Operation.Condition condition) {
        return switch (condition) {
            case Operation.Condition.IsAbsent _ -> new Condition.IsAbsent();
            case Operation.Condition.HasRevision(long modRevision) ->
                    new Condition.HasRevision(modRevision);
            case Operation.Condition.HasValue(Bytes value) -> new Condition.HasValue(name(value));
        };
    }

    /** That a read is not too stale is for {@link ResponseCheck}, which know what time it is. */
    public static Level level(Operation.Level level) {
        return switch (level) {
            case Operation.Level.Linearizable _ -> Level.LINEARIZABLE;
            case Operation.Level.InSession _ -> Level.SESSION;
            case Operation.Level.Eventual _, Operation.Level.Bounded _ -> Level.EVENTUAL;
        };
    }

    private static Response found(Optional<Version> version) {
        if (version.isEmpty()) return new Response.Absent();
        return new Response.Found(name(version.get().value()), version.get().modRevision());
    }

    private static Response pairs(List<KeyVersion> versions) {
        List<Response.Pair> pairs = new ArrayList<>(versions.size());
        for (KeyVersion each : versions) {
            Version version = each.version();
            String value = name(version.value());
            pairs.add(new Response.Pair(each.key().toString(), value, version.modRevision()));
        }
        return new Response.Pairs(pairs);
    }

    private static String name(Bytes value) {
        return "w" + WrittenValues.operation(value);
    }
}
