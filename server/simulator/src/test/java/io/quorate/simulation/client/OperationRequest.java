package io.quorate.simulation.client;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.simulation.world.Situation;

import java.util.List;

/** Translates an operation into a request to a node, and the response back. */
record OperationRequest(Operation operation) implements ClientRequest<Operation.Reply> {

    private static final int RANGE_KEYS_MAX = 1_000;
    private static final int RANGE_BYTES_MAX = 1 << 20;

    @Override
    public ReplicaInput.Request request(CallAttempt<Operation.Reply> attempt) {
        var response = new Answer(attempt);
        return switch (operation.request) {
            case Operation.Request.Put put -> write(TxnTranslator.command(put), response);
            case Operation.Request.Delete(Bytes key) ->
                    write(new Command.Delete(Keyspaces.DEFAULT, key), response);
            case Operation.Request.DeleteRange range ->
                    write(TxnTranslator.command(range), response);
            case Operation.Request.PutIf putIf -> write(TxnTranslator.command(putIf), response);
            case Operation.Request.Txn txn -> write(TxnTranslator.command(txn), response);
            case Operation.Request.Fenced behind -> write(TxnTranslator.command(behind), response);
            case Operation.Request.Get get -> read(get.level(), response);
            case Operation.Request.Range range -> read(range.level(), response);
        };
    }

    private static ReplicaInput.Request read(Operation.Level level, ReadCallback response) {
        return switch (level) {
            case Operation.Level.Linearizable _ ->
                    new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, response);
            case Operation.Level.Eventual _ ->
                    new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, response);
            case Operation.Level.InSession(Floor floor, long waitNanosMax) ->
                    new ReplicaInput.ReadSession(floor, waitNanosMax, response);
            case Operation.Level.Bounded(long nanos) ->
                    new ReplicaInput.ReadBounded(nanos, response);
        };
    }

    private ReplicaInput.Request write(Command.Write change, WriteCallback response) {
        Command command = operation.numbered.map(its -> its.once(change)).orElse(change);
        return new ReplicaInput.Write(CommandCodec.encode(command), response);
    }

    /** How the node answers. */
    private final class Answer implements WriteCallback, ReadCallback {

        private final CallAttempt<Operation.Reply> attempt;

        Answer(CallAttempt<Operation.Reply> attempt) {
            this.attempt = attempt;
        }

        @Override
        public void done(Outcome outcome, ReplicaPosition standing) {
            attempt.host().crashPoint();
            switch (outcome) {
                case Outcome.Put(long revision, _) ->
                        attempt.reply(new Operation.Reply.Done(revision));
                case Outcome.Deleted(long revision, long count, List<KeyVersion> previous)
                        when operation.request instanceof Operation.Request.DeleteRange -> {
                    InvariantViolation.require(
                            count == previous.size(), "%s came out as %s", operation, outcome);
                    attempt.reply(new Operation.Reply.DeletedAll(revision, previous));
                }
                case Outcome.Deleted(long revision, long count, _) ->
                        attempt.reply(new Operation.Reply.Deleted(revision, count));
                case Outcome.Txn txn -> attempt.reply(TxnTranslator.reply(operation.change(), txn));
                case Outcome.Refused(Rejection why) -> {
                    operation.requireRefused(why);
                    attempt.refuse(WireFailures.of(why));
                }
                case Outcome.Read _,
                        Outcome.Registered _,
                        Outcome.Leased _,
                        Outcome.Loaded _,
                        Outcome.Compacted _,
                        Outcome.OfKeyspace _,
                        Outcome.Begun _,
                        Outcome.Committed _,
                        Outcome.Unmet _,
                        Outcome.Nothing _ ->
                        throw new AssertionError("a write came out as " + outcome);
            }
        }

        @Override
        public void serve(KeyValueMachine state, ReplicaPosition standing) {
            attempt.host().crashPoint();
            attempt.replica().shown();
            attempt.reply(
                    switch (operation.request) {
                        case Operation.Request.Get(Bytes key, Operation.Level level) -> {
                            look(level, standing);
                            yield new Operation.Reply.Found(
                                    standing.revision(),
                                    state.get(Keyspaces.DEFAULT, key),
                                    standing.stalenessNanos());
                        }
                        case Operation.Request.Range _ ->
                                new Operation.Reply.FoundAll(
                                        standing.revision(), all(state), standing.stalenessNanos());
                        case Operation.Request.Put _,
                                Operation.Request.Delete _,
                                Operation.Request.DeleteRange _,
                                Operation.Request.PutIf _,
                                Operation.Request.Txn _,
                                Operation.Request.Fenced _ ->
                                throw new AssertionError("a write is read");
                    });
        }

        private static List<KeyVersion> all(KeyValueMachine state) {
            try (KeyValueView view = state.view();
                    RangeCursor cursor = view.range(Keyspaces.DEFAULT, Bytes.EMPTY, Bytes.EMPTY)) {
                return List.copyOf(cursor.next(RANGE_KEYS_MAX, RANGE_BYTES_MAX).versions());
            }
        }

        private void look(Operation.Level level, ReplicaPosition standing) {
            boolean isFollower = !attempt.replica().leads();
            switch (level) {
                case Operation.Level.Linearizable _ -> {
                    if (isFollower) attempt.hit(Situation.LINEARIZABLE_READ_AT_A_FOLLOWER);
                }
                case Operation.Level.InSession _ -> {
                    if (isFollower) attempt.hit(Situation.SESSION_READ_AT_A_FOLLOWER);
                }
                case Operation.Level.Bounded _ -> {
                    if (standing.stalenessNanos() > 0) {
                        attempt.hit(Situation.BOUNDED_READ_ASKED_NOBODY);
                    }
                }
                case Operation.Level.Eventual _ -> {}
            }
        }

        @Override
        public void failed(Failure failure) {
            switch (failure) {
                case Failure.Overloaded _ -> attempt.hit(Situation.REQUEST_REFUSED_AS_TOO_MUCH);
                case Failure.NoSpace _ -> attempt.hit(Situation.WRITE_REFUSED_FOR_SPACE);
                case Failure.NotConfirmed _ -> attempt.hit(Situation.READ_NOT_CONFIRMED);
                case Failure.Behind _ -> attempt.hit(Situation.SESSION_READ_BEHIND);
                case Failure.OtherEpoch _, Failure.FutureFloor _ ->
                        throw new InvariantViolation(
                                operation + " is honest, and meets " + failure);
                case Failure.NotLeader _,
                        Failure.OutOfOrder _,
                        Failure.NoState _,
                        Failure.ShuttingDown _,
                        Failure.OutcomeUnknown _,
                        Failure.FutureRevision _,
                        Failure.Compacted _,
                        Failure.DigestFailure _,
                        Failure.DiskLost _,
                        Failure.Fenced _,
                        Failure.DiskStalled _,
                        Failure.VersionTooOld _,
                        Failure.KeyspaceLoading _,
                        Failure.ReservedLease _,
                        Failure.KeyLocked _,
                        Failure.ChangeFailure _ -> {}
            }
            attempt.refuse(WireFailures.of(failure));
        }
    }
}
