package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.LoopTask;

import java.util.Optional;

/**
 * A call that the client sends by itself or on a stream, whichever is better when the call begins.
 * Runs on the client's event loop.
 */
final class KvCall<Q extends MessageLite, R, T extends CallResult> extends CallerTask
        implements Completion<T> {

    private final GroupContext group;
    private final CallKind kind;
    private final KvMethod<Q, R, T> verb;
    private final Q request;
    private final long deadlineNanos;
    private final Completion<? super T> completion;
    private Optional<LoopTask> chosen = Optional.empty();

    KvCall(
            GroupContext group,
            CallKind kind,
            KvMethod<Q, R, T> verb,
            Q request,
            long deadlineNanos,
            Completion<? super T> completion) {
        super(group.core());
        this.group = group;
        this.kind = kind;
        this.verb = verb;
        this.request = request;
        this.deadlineNanos = deadlineNanos;
        this.completion = completion;
    }

    @Override
    public void run() {
        inCallerContext(this::choose);
    }

    private void choose() {
        start(core.isBatchingWorthwhile() ? piped() : alone());
    }

    private void start(LoopTask call) {
        chosen = Optional.of(call);
        call.run();
    }

    @Override
    public void succeeded(T result) {
        completion.succeeded(result);
    }

    /**
     * If a transaction across groups has locked the key, retries as a separate call, so as not to
     * hold up the stream. Reports any other failure.
     */
    @Override
    public void failed(KvException why) {
        boolean waitsAlone =
                why.reason() == Reason.KEY_LOCKED
                        && why.outcome() == Outcome.NOT_DONE
                        && deadlineNanos - System.nanoTime() > CallMachine.LAST_WORDS_NANOS_MAX;
        if (waitsAlone) inCallerContext(() -> start(alone()));
        else completion.failed(why);
    }

    private LoopTask piped() {
        BatchStream pipe = group.pipe(kind);
        return new BatchedCall<>(core, pipe, kind, verb, request, deadlineNanos, this)
                .independent();
    }

    private LoopTask alone() {
        var machine = new CallMachine(group.routing(), kind, deadlineNanos);
        return new UnaryCall<>(group, verb.method(), request, machine, verb.reader(), completion);
    }

    @Override
    void cancel() {
        chosen.ifPresent(LoopTask::cancelFromOutside);
    }
}
