package io.quorate.client.internal.call;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Numbering;
import io.quorate.client.core.Reason;
import io.quorate.client.core.Tenure;
import io.quorate.client.internal.call.Failures.NotSentException;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.KeepClientRequest;
import io.quorate.v1.KeepClientResponse;
import io.quorate.v1.RegisterClientRequest;
import io.quorate.v1.RegisterClientResponse;
import io.quorate.v1.RequestContext;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A registration of this client with one group. With it, each write takes effect exactly once,
 * however often the client sends it. Renews itself from time to time. Thread-safe.
 */
public final class Registration {

    private final GroupHandle group;
    private final Tenure tenure;
    private final Numbering numbering = new Numbering();
    private volatile boolean isExpired;

    public Registration(GroupHandle group, long id, long ttlMs) {
        this.group = group;
        this.tenure = new Tenure(id, TimeUnit.MILLISECONDS.toNanos(ttlMs));
    }

    /** Registers the client with a group lazily, when the first call needs the registration. */
    static SharedLookup<Registration> lookup(GroupHandle group) {
        return new SharedLookup<>(
                group.core, (deadline, found, failed) -> register(group, deadline, found, failed));
    }

    private static void register(
            GroupHandle group,
            long deadlineNanos,
            Consumer<Registration> found,
            Consumer<Failure> failed) {
        Consumer<RegisterClientResponse> registered =
                made ->
                        found.accept(
                                new Registration(group, made.getClientId(), made.getTtlMs())
                                        .startRenewing());
        var handler = ResponseHandler.of(RegisterClientResponse::getHeader, registered, failed);
        var method = ClientsGrpc.getRegisterMethod();
        var request = RegisterClientRequest.newBuilder().setUnordered(true).build();
        var machine = new CallMachine(group.routing, CallKind.WRITE_ONCE, deadlineNanos);
        new UnaryCall<>(group, method, request, machine, handler).asBackground().timed().run();
    }

    /** Whether the lookup holds an expired registration for exactly-once writes. */
    public static boolean hasExpired(SharedLookup<Registration> lookup) {
        return lookup.known().filter(Registration::isExpired).isPresent();
    }

    /** Whether the registration has expired in the cluster. */
    public boolean isExpired() {
        return isExpired;
    }

    private void failed(Failure why) {
        if (Tenure.isOver(why.reason())) isExpired = true;
    }

    /** Begins to renew the registration. */
    public Registration startRenewing() {
        group.core.loop.schedule(tenure.pauseNanos(), this::renew);
        return this;
    }

    private void renew() {
        var request = KeepClientRequest.newBuilder().setClientId(tenure.client()).build();
        long deadline = System.nanoTime() + tenure.patienceNanos();
        var machine = new CallMachine(group.routing, CallKind.WRITE_ONCE, deadline);
        var method = ClientsGrpc.getKeepAliveMethod();
        var next =
                ResponseHandler.of(
                        KeepClientResponse::getHeader,
                        kept -> startRenewing(),
                        this::renewalFailed);
        group.core.markUsed();
        new UnaryCall<>(group, method, request, machine, next).asBackground().run();
    }

    private void renewalFailed(Failure why) {
        failed(why);
        boolean hasGroupEnded = why.reason() == Reason.KEYSPACE_NOT_FOUND;
        if (!isExpired && !hasGroupEnded && !group.core.isClosed())
            group.core.loop.schedule(tenure.againNanos(), this::renew);
    }

    /** Numbers the next write. Throws {@code NotSentException} if too many are unanswered. */
    public synchronized <R> Numbered<R> next(RequestContext context, ResponseHandler<R> caller) {
        OptionalLong sequence = numbering.next();
        if (sequence.isEmpty()) {
            throw new NotSentException(
                    Reason.OVERLOADED,
                    "a registered client has at most "
                            + Numbering.UNANSWERED_MAX
                            + " writes between the oldest unanswered one and the newest");
        }
        var numbered =
                context.toBuilder()
                        .setClientId(tenure.client())
                        .setSequence(sequence.getAsLong())
                        .setLowestUnanswered(numbering.lowestUnanswered());
        return new Numbered<>(this, numbered.build(), caller);
    }

    private synchronized void ended(long sequence) {
        numbering.ended(sequence);
    }

    /**
     * An exactly-once write, whose sequence number is in {@code context}. When the write succeeds
     * or fails, this handler marks the number as answered, and then notifies the caller.
     */
    public record Numbered<R>(Registration owner, RequestContext context, ResponseHandler<R> caller)
            implements ResponseHandler<R> {

        /**
         * Marks this write's sequence number as answered. This happens automatically when the write
         * succeeds or fails, so call this method directly only if the write is never sent.
         */
        public void end() {
            owner.ended(context.getSequence());
        }

        @Override
        public Origin decode(R response) {
            return caller.decode(response);
        }

        @Override
        public void succeeded() {
            end();
            caller.succeeded();
        }

        @Override
        public void failed(Failure why) {
            owner.failed(why);
            end();
            caller.failed(why);
        }
    }
}
