package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.Context;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;

import java.util.Optional;

/**
 * A call that the client sends by itself or on a stream, whichever is better when the call begins.
 * Runs on the client's event loop.
 */
final class KvCall<Q extends MessageLite, R, T extends CallResult> implements LoopTask {

    private final ClientContext core;
    private final GroupContext group;
    private final CallKind kind;
    private final KvMethod<Q, R, T> verb;
    private final Q request;
    private final long deadlineNanos;
    private final Completion<? super T> completion;
    private final Context callerContext;
    private Optional<LoopTask> chosen = Optional.empty();

    KvCall(
            GroupContext group,
            CallKind kind,
            KvMethod<Q, R, T> verb,
            Q request,
            long deadlineNanos,
            Completion<? super T> completion) {
        this.core = group.core();
        this.group = group;
        this.kind = kind;
        this.verb = verb;
        this.request = request;
        this.deadlineNanos = deadlineNanos;
        this.completion = completion;
        this.callerContext = core.callerContext();
    }

    @Override
    public void begin() {
        core.execute(this);
    }

    @Override
    public void run() {
        callerContext.run(this::choose);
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
    public void cancelFromOutside() {
        core.execute(() -> chosen.ifPresent(LoopTask::cancelFromOutside));
    }
}
