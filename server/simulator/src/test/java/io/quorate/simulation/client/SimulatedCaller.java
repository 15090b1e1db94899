package io.quorate.simulation.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Outcome;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;

import java.util.Optional;

/**
 * Makes calls, one at a time, by the rules of the Java client. If its client is registered, its
 * writes get sequence numbers.
 */
public final class SimulatedCaller implements SimulatedCall.Listener<Operation.Reply> {

    /** The pause before a retry. */
    private static final long PAUSE_NANOS = 5_000_000;

    /** Learns how an operation ended. */
    public interface Listener {
        void ended(Operation operation, Optional<Operation.Reply> reply);
    }

    private final SimulatedClient client;
    private final World world;
    private final ResponseCheck responseCheck;
    private final int number;
    private final Optional<ExactlyOnceClient> registrant;
    private final Listener listener;

    private Optional<Operation> operation = Optional.empty();
    private long timeoutNanos;
    private boolean mayBeDone;

    /**
     * @param number unique among all callers of the run
     * @param registrant who numbers its writes, if its client has that done
     */
    public SimulatedCaller(
            SimulatedClient client,
            World world,
            ResponseCheck responseCheck,
            int number,
            Optional<ExactlyOnceClient> registrant,
            Listener listener) {
        this.client = client;
        this.world = world;
        this.responseCheck = responseCheck;
        this.number = number;
        this.registrant = registrant;
        this.listener = listener;
    }

    public int number() {
        return number;
    }

    /** Whether an operation is in progress. */
    public boolean isCalling() {
        return operation.isPresent();
    }

    /**
     * Begins an operation; the one before has ended.
     *
     * @param session that it is of, if it is of one
     */
    public void call(Operation.Request request, Optional<SimulatedSession> session, long timeout) {
        Optional<WriteSequence> numbered =
                kind(request) == CallKind.WRITE
                        ? registrant.flatMap(ExactlyOnceClient::next)
                        : Optional.empty();
        Operation begun = responseCheck.begin(world.nowNanos(), number, request, session, numbered);
        operation = Optional.of(begun);
        timeoutNanos = timeout;
        mayBeDone = false;
        world.event("calls", Trace.CLIENTS + number, begun.number, request);
        call();
    }

    private void call() {
        Operation calling = operation.orElseThrow();
        CallKind kind = calling.numbered.isPresent() ? CallKind.WRITE_ONCE : kind(calling.request);
        new SimulatedCall<>(client, world, kind, timeoutNanos, new OperationRequest(calling), this)
                .begin();
    }

    private static CallKind kind(Operation.Request request) {
        return switch (request) {
            case Operation.Request.Put _,
                    Operation.Request.Delete _,
                    Operation.Request.DeleteRange _,
                    Operation.Request.PutIf _,
                    Operation.Request.Txn _,
                    Operation.Request.Fenced _ ->
                    CallKind.WRITE;
            case Operation.Request.Get get -> kind(get.level());
            case Operation.Request.Range range -> kind(range.level());
        };
    }

    private static CallKind kind(Operation.Level level) {
        return switch (level) {
            case Operation.Level.Linearizable _ -> CallKind.LINEARIZABLE_READ;
            case Operation.Level.Eventual _,
                    Operation.Level.InSession _,
                    Operation.Level.Bounded _ ->
                    CallKind.LOCAL_READ;
        };
    }

    @Override
    public void succeeded(Operation.Reply reply) {
        Operation ended = operation.orElseThrow();
        world.event("answered", Trace.CLIENTS + number, ended.number, reply);
        responseCheck.done(world.nowNanos(), ended, reply);
        finish(ended, Optional.of(reply));
    }

    @Override
    public void failed(Failure failure) {
        Operation ended = operation.orElseThrow();
        long fingerprint = failure.reason().name().hashCode();
        world.event("failed", Trace.CLIENTS + number, fingerprint, failure);
        mayBeDone |= failure.outcome() == Outcome.UNKNOWN;
        boolean retries = ended.numbered.filter(its -> its.by().retries(its, failure)).isPresent();
        if (retries) {
            world.scheduler().after(PAUSE_NANOS, this::call);
            return;
        }
        if (mayBeDone) responseCheck.unknown(ended);
        else responseCheck.notDone(ended);
        finish(ended, Optional.empty());
    }

    private void finish(Operation ended, Optional<Operation.Reply> reply) {
        ended.numbered.ifPresent(its -> its.by().ended(its));
        operation = Optional.empty();
        listener.ended(ended, reply);
    }
}
