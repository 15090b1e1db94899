package io.quorate.api.partition;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.InnerCalls;
import io.quorate.api.LocalCall;
import io.quorate.api.PartDispatcher;
import io.quorate.auth.Permit;
import io.quorate.call.ApiError;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.Responses;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A client call that is split into one inner call (a part) per partition. If any part fails, the
 * whole call fails and the other parts are cancelled, so the client never mistakes a partial result
 * for a complete one. Runs on the event loop.
 */
final class SplitCall<A> {

    /**
     * The memory, in MiB, that this call has reserved for merging the partitions' responses. The
     * memory is released when the call ends, even by failure or cancellation.
     */
    final MergeBudget.Claim memory;

    private final MergeBudget.Claim parts;
    private final EventLoop loop;
    private final PartDispatcher dispatcher;
    private final InnerCalls inner;
    private final ServerCallStreamObserver<A> client;
    private final Context context = Context.current();
    private Runnable onReady = () -> {};
    private Runnable onEnd = () -> {};
    private boolean hasEnded;

    SplitCall(
            EventLoop loop,
            PartDispatcher dispatcher,
            ServerCallStreamObserver<A> client,
            MergeBudget.Claim memory,
            MergeBudget.Claim parts) {
        this.memory = memory;
        this.parts = parts;
        this.loop = loop;
        this.dispatcher = dispatcher;
        this.inner = new InnerCalls(loop, Attributes.EMPTY, this::hasEnded);
        this.client = client;
        client.setOnCancelHandler(this::end);
        client.setOnReadyHandler(this::ready);
    }

    @SuppressWarnings("unchecked") // The type of a request determines that of its responses.
    <R> SplitCall<R> typed() {
        return (SplitCall<R>) this;
    }

    /** Sets the action to run when the client is ready for more responses (gRPC flow control). */
    void onReady(Runnable action) {
        onReady = action;
    }

    /** Sets the action to run when the call ends, whether by success, failure or cancellation. */
    void onEnd(Runnable action) {
        onEnd = action;
    }

    boolean isReady() {
        return client.isReady();
    }

    boolean hasEnded() {
        return hasEnded;
    }

    private void ready() {
        inner.ready();
        if (!hasEnded) onReady.run();
    }

    /** Runs a task after a delay, unless the call has ended by then. */
    Future<?> schedule(long millis, Runnable task) {
        Runnable ifOpen =
                () -> {
                    if (!hasEnded) task.run();
                };
        return loop.schedule(ifOpen, millis, TimeUnit.MILLISECONDS);
    }

    /**
     * Sends a request to one consensus group, and passes its responses to the callback {@code
     * each}. Takes responses from the group only while the client is ready for more, so a slow
     * client slows the group's stream. When the call to the group ends, the client's call ends too.
     */
    <Q> void relay(GroupId group, MethodDescriptor<Q, A> method, Q request, Consumer<A> each) {
        start(
                context,
                group,
                method,
                request,
                new Part<>(each, client::isReady, this::complete, this::fail));
    }

    /**
     * Sends a request to one group, passes every response to {@code each}, and then runs {@code
     * then}.
     */
    <Q, R> void read(
            GroupId group,
            MethodDescriptor<Q, R> method,
            Q request,
            Consumer<R> each,
            Runnable then) {
        start(context, group, method, request, new Part<>(each, () -> true, then, this::fail));
    }

    /**
     * Makes a unary call to a group on the node's own behalf, so the client needs no permission for
     * it.
     */
    <Q, R> void askAsNode(
            GroupId group, MethodDescriptor<Q, R> method, Q request, Consumer<R> then) {
        var part = new Part<>(then, () -> true, () -> {}, this::fail);
        start(Permit.of(context).asRoot().addTo(context), group, method, request, part);
    }

    /**
     * Makes a unary call to each group in parallel, and passes the responses to {@code then} in
     * group order. Throws a gRPC error if these calls would exceed the node's limit on concurrent
     * calls to partitions.
     */
    <Q, R> void askAll(
            List<GroupId> groups,
            MethodDescriptor<Q, R> method,
            Function<GroupId, Q> request,
            Consumer<List<R>> then) {
        parts.hold(groups.size());
        var responses = new TreeMap<GroupId, R>();
        var missing = new HashSet<>(groups);
        if (groups.isEmpty()) then.accept(List.of());
        for (GroupId group : groups)
            read(
                    group,
                    method,
                    request.apply(group),
                    response -> responses.put(group, response),
                    () -> {
                        missing.remove(group);
                        if (!missing.isEmpty()) return;
                        parts.hold(0);
                        then.accept(List.copyOf(responses.values()));
                    });
    }

    /**
     * Sends a write to each group in turn, and responds with the merged results. This is not
     * atomic: a failure after some partition has changed is reported as an unknown outcome.
     *
     * @param request builds a group's request from the group's id and the responses so far
     * @param isChange whether a response says that its partition has changed
     */
    <Q> void changeAll(
            List<GroupId> groups,
            Predicate<A> isChange,
            MethodDescriptor<Q, A> method,
            BiFunction<GroupId, List<A>, Q> request,
            Function<List<A>, A> merge) {
        List<A> done = new ArrayList<>();
        Consumer<StatusRuntimeException> failed =
                why ->
                        fail(
                                done.stream().anyMatch(isChange)
                                        ? partlyDone(done.size(), groups.size(), why)
                                        : why);
        new Runnable() {
            @Override
            public void run() {
                if (done.size() == groups.size()) {
                    finish(merge.apply(done));
                    return;
                }
                GroupId next = groups.get(done.size());
                start(
                        context,
                        next,
                        method,
                        request.apply(next, done),
                        new Part<>(done::add, () -> true, this, failed));
            }
        }.run();
    }

    private static StatusRuntimeException partlyDone(
            int done, int all, StatusRuntimeException why) {
        return ApiError.OUTCOME_UNKNOWN.exception(
                ("a change across partitions is not atomic, and is done in only %d of"
                                + " %d: repeat it. The next partition says: %s")
                        .formatted(done, all, why.getStatus().getDescription()));
    }

    private <Q, R> void start(
            Context caller, GroupId group, MethodDescriptor<Q, R> method, Q request, Part<R> part) {
        Context inGroup = Permit.of(caller).in(group).addTo(caller);
        inner.newCall(inGroup, method, part)
                .start(dispatcher.handler(group, method, request), new Metadata(), request);
    }

    void send(A response) {
        if (!hasEnded) client.onNext(response);
    }

    /** Sends the last response. */
    void finish(A response) {
        send(response);
        complete();
    }

    private void complete() {
        if (end()) client.onCompleted();
    }

    void fail(StatusRuntimeException why) {
        if (end()) Responses.fail(client, why);
    }

    private boolean end() {
        if (hasEnded) return false;
        hasEnded = true;
        inner.cancelAll();
        memory.hold(0);
        parts.hold(0);
        onEnd.run();
        return true;
    }

    private final class Part<R> implements LocalCall.Caller<R> {

        private final Consumer<R> each;
        private final BooleanSupplier isReady;
        private final Runnable done;
        private final Consumer<StatusRuntimeException> failed;

        Part(
                Consumer<R> each,
                BooleanSupplier isReady,
                Runnable done,
                Consumer<StatusRuntimeException> failed) {
            this.each = each;
            this.isReady = isReady;
            this.done = done;
            this.failed = failed;
        }

        @Override
        public void received(R response) {
            try {
                if (!hasEnded) each.accept(response);
            } catch (StatusRuntimeException refusal) {
                fail(refusal);
            }
        }

        @Override
        public void ended(Optional<StatusRuntimeException> failure) {
            if (hasEnded) return;
            try {
                failure.ifPresentOrElse(failed, done);
            } catch (StatusRuntimeException refusal) {
                fail(refusal);
            }
        }

        @Override
        public boolean isReady() {
            return isReady.getAsBoolean();
        }
    }
}
