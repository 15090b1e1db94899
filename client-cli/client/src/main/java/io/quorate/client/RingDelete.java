package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.Context;
import io.quorate.client.core.CallKind;
import io.quorate.v1.RequestContext;

import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A delete in a quorum keyspace. Without a context it asks for one first, and then carries it. A
 * delete that read only when it arrived would remove what was written after its caller gave up.
 * Runs on the client's event loop.
 */
final class RingDelete<Q extends MessageLite, R, T extends CallResult>
        implements LoopTask, Completion<T> {

    private final GroupLeg leg;
    private final KvMethod<Q, R, T> verb;
    private final RequestOptions options;
    private final Function<RequestContext, Q> requests;
    private final Completion<? super T> caller;
    private final Context callerContext = Context.current();
    private volatile LoopTask call;
    private volatile boolean isCancelled;
    private long found;

    RingDelete(
            GroupLeg leg,
            KvMethod<Q, R, T> verb,
            RequestOptions options,
            Function<RequestContext, Q> requests,
            Completion<? super T> caller) {
        this.leg = leg;
        this.verb = verb;
        this.options = options;
        this.requests = requests;
        this.caller = caller;
        this.call = call(options.askingForContext(), this);
    }

    private LoopTask call(RequestOptions with, Completion<? super T> end) {
        Supplier<Q> timed = () -> requests.apply(with.inRing(leg.deadlineNanos()));
        return new RingCall<>(leg, CallKind.WRITE, verb, timed, end);
    }

    @Override
    public void begin() {
        call.begin();
    }

    @Override
    public void run() {
        call.run();
    }

    @Override
    public void cancelFromOutside() {
        isCancelled = true;
        call.cancelFromOutside();
    }

    @Override
    public void succeeded(T result) {
        Header header = result.header();
        if (header.quorum().filter(receipt -> receipt.writes().isEmpty()).isEmpty()) {
            caller.succeeded(counted(result));
            return;
        }
        found = ((DeleteResult) result).count();
        callerContext.run(() -> call = call(options.replacing(header.context()), this));
        call.begin();
        if (isCancelled) call.cancelFromOutside();
    }

    /** The coordinator counts what it had itself, and it may not have had the value yet. */
    @SuppressWarnings("unchecked") // the result of a delete is a DeleteResult
    private T counted(T result) {
        return found == 0 ? result : (T) new DeleteResult(result.header(), found);
    }

    @Override
    public void failed(KvException why) {
        caller.failed(why);
    }
}
