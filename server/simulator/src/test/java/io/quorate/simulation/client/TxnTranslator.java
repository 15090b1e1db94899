package io.quorate.simulation.client;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Fence;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;
import io.quorate.core.command.Version;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Translates conditional puts and transactions into commands, and their outcomes into replies. */
final class TxnTranslator {

    /** More than there are. */
    private static final long KEYS_MAX = 1_000;

    private TxnTranslator() {}

    /** One compare, one put, and a read for the case that it does not hold. */
    static Command.Txn command(Operation.Request.PutIf request) {
        return new Command.Txn(
                List.of(new Compare(one(request.key()), test(request.condition()))),
                List.of(new Command.Put(Keyspaces.DEFAULT, request.key(), request.value())),
                List.of(get(request.key())));
    }

    private static Compare.Test test(Operation.Condition condition) {
        return switch (condition) {
            case Operation.Condition.IsAbsent _ -> equal(Compare.Field.VERSION, 0);
            case Operation.Condition.HasRevision(long modRevision) ->
                    equal(Compare.Field.MOD_REVISION, modRevision);
            case Operation.Condition.HasValue(Bytes value) ->
                    new Compare.Test.Value(Compare.Relation.EQUAL, value);
        };
    }

    private static Compare.Test equal(Compare.Field field, long operand) {
        return new Compare.Test.Number(field, Compare.Relation.EQUAL, operand);
    }

    /** The steps, one after the other. */
    static Command.Txn command(Operation.Request.Txn request) {
        List<io.quorate.core.command.Operation> operations = new ArrayList<>();
        for (Operation.Step step : request.steps()) {
            operations.add(
                    switch (step) {
                        case Operation.Request.Put put -> command(put);
                        case Operation.Request.Delete(Bytes key) ->
                                new Command.Delete(Keyspaces.DEFAULT, key);
                        case Operation.Request.Get get -> get(get.key());
                        case Operation.Request.Range _ ->
                                new Query(all(), KEYS_MAX, Query.Content.VALUES);
                    });
        }
        return new Command.Txn(List.of(), operations, List.of());
    }

    /** A put or a transaction behind a fence. */
    static Command.Fenced command(Operation.Request.Fenced request) {
        Command.Change change =
                switch (request.change()) {
                    case Operation.Request.Put put -> command(put);
                    case Operation.Request.Txn txn -> command(txn);
                    case Operation.Request.Delete _,
                            Operation.Request.Get _,
                            Operation.Request.Range _,
                            Operation.Request.DeleteRange _,
                            Operation.Request.PutIf _,
                            Operation.Request.Fenced _ ->
                            throw new AssertionError("nobody asks for " + request);
                };
        return new Command.Fenced(
                new Fence(Keyspaces.DEFAULT, request.lock(), request.created()), change);
    }

    /** The removal of all between the first key and the last, which says what was there. */
    static Command.Delete command(Operation.Request.DeleteRange request) {
        Bytes behind = WrittenValues.behind(request.keys().getLast());
        Keys range = new Keys.Range(Keyspaces.DEFAULT, request.keys().getFirst(), behind);
        return new Command.Delete(range, Previous.WANTED);
    }

    /** One put, whatever is there. */
    static Command.Put command(Operation.Request.Put put) {
        return new Command.Put(
                Keyspaces.DEFAULT,
                put.key(),
                put.value(),
                put.lease(),
                put.ttlNanos(),
                Previous.LEFT_OUT);
    }

    private static Query get(Bytes key) {
        return new Query(one(key), 1, Query.Content.VALUES);
    }

    private static Keys one(Bytes key) {
        return new Keys.One(Keyspaces.DEFAULT, key);
    }

    private static Keys all() {
        return new Keys.Range(Keyspaces.DEFAULT, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** What the caller of either learns. */
    static Operation.Reply reply(Operation.Request request, Outcome.Txn outcome) {
        long revision = outcome.revision();
        List<Outcome> results = outcome.results();
        if (request instanceof Operation.Request.Txn(List<Operation.Step> steps)) {
            requireThat(outcome.branch() == Outcome.Branch.SUCCESS, request, outcome);
            requireThat(results.size() == steps.size(), request, outcome);
            List<Operation.Reply> replies = new ArrayList<>();
            for (int i = 0; i < steps.size(); i++) replies.add(reply(steps.get(i), results.get(i)));
            return new Operation.Reply.Each(revision, replies);
        }
        requireThat(results.size() == 1, request, outcome);
        boolean isMet = outcome.branch() == Outcome.Branch.SUCCESS;
        boolean isOneRevision =
                switch (results.getFirst()) {
                    case Outcome.Put put -> isMet && put.revision() == revision;
                    case Outcome.Read read -> !isMet && read.revision() == revision;
                    case Outcome.Deleted _,
                            Outcome.Txn _,
                            Outcome.Registered _,
                            Outcome.Leased _,
                            Outcome.Loaded _,
                            Outcome.Compacted _,
                            Outcome.OfKeyspace _,
                            Outcome.Begun _,
                            Outcome.Committed _,
                            Outcome.Unmet _,
                            Outcome.Refused _,
                            Outcome.Nothing _ ->
                            false;
                };
        requireThat(isOneRevision, request, outcome);
        return isMet
                ? new Operation.Reply.Done(revision)
                : new Operation.Reply.Unmet(revision, only((Outcome.Read) results.getFirst()));
    }

    private static Operation.Reply reply(Operation.Step step, Outcome result) {
        return switch (result) {
            case Outcome.Put(long revision, _) -> new Operation.Reply.Done(revision);
            case Outcome.Deleted(long revision, long count, _) ->
                    new Operation.Reply.Deleted(revision, count);
            case Outcome.Read read when step instanceof Operation.Request.Get ->
                    new Operation.Reply.Found(read.revision(), only(read), 0);
            case Outcome.Read read -> {
                requireThat(!read.more() && read.count() == read.found().size(), step, read);
                yield new Operation.Reply.FoundAll(read.revision(), read.found(), 0);
            }
            case Outcome.Txn _,
                    Outcome.Registered _,
                    Outcome.Leased _,
                    Outcome.Loaded _,
                    Outcome.Compacted _,
                    Outcome.OfKeyspace _,
                    Outcome.Begun _,
                    Outcome.Committed _,
                    Outcome.Unmet _,
                    Outcome.Refused _,
                    Outcome.Nothing _ ->
                    throw new InvariantViolation(step + " came out as " + result);
        };
    }

    private static Optional<Version> only(Outcome.Read read) {
        requireThat(!read.more() && read.count() == read.found().size(), "a read of a key", read);
        return read.found().stream().findFirst().map(KeyVersion::version);
    }

    private static void requireThat(boolean isSo, Object request, Outcome outcome) {
        InvariantViolation.require(isSo, "%s came out as %s", request, outcome);
    }
}
