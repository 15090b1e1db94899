package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;

import java.util.Optional;

/**
 * A call that the client sends by itself or on a stream, whichever is better when the call begins.
 * Runs on the client's event loop.
 */
final class KvCall<Q extends MessageLite, R, T extends CallResult> extends CallerTask {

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
        LoopTask best = core.isBatchingWorthwhile() ? piped() : alone();
        chosen = Optional.of(best);
        best.run();
    }

    private LoopTask piped() {
        BatchStream pipe = group.pipe(kind);
        return new BatchedCall<>(core, pipe, kind, verb, request, deadlineNanos, completion);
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
