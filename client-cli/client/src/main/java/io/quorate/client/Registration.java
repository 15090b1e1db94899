package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Numbering;
import io.quorate.client.core.Reason;
import io.quorate.client.core.Tenure;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.KeepClientRequest;
import io.quorate.v1.RequestContext;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * A registration of this client with one group. With it, each write takes effect exactly once,
 * however often the client sends it. Renews itself from time to time. Thread-safe.
 */
final class Registration {

    private final ClientContext core;
    private final GroupContext group;
    private final Tenure tenure;
    private final Numbering numbering = new Numbering();
    private volatile boolean isExpired;

    Registration(GroupContext group, long id, long ttlMs) {
        this.core = group.core();
        this.group = group;
        this.tenure = new Tenure(id, TimeUnit.MILLISECONDS.toNanos(ttlMs));
    }

    /** Whether the registration has expired in the cluster. */
    boolean isExpired() {
        return isExpired;
    }

    private void failed(KvException why) {
        if (Tenure.isOver(why.reason())) isExpired = true;
    }

    /** Begins to renew the registration. */
    Registration startRenewing() {
        scheduleRenewal(tenure.pauseNanos());
        return this;
    }

    private void scheduleRenewal(long nanos) {
        core.schedule(nanos, this::renew);
    }

    private void renew() {
        var request = KeepClientRequest.newBuilder().setClientId(tenure.client()).build();
        long deadline = System.nanoTime() + tenure.patienceNanos();
        var machine = new CallMachine(group.routing(), CallKind.WRITE_ONCE, deadline);
        var method = ClientsGrpc.getKeepAliveMethod();
        Completion<RenewResult> next =
                new Completion<>() {
                    @Override
                    public void succeeded(RenewResult result) {
                        startRenewing();
                    }

                    @Override
                    public void failed(KvException why) {
                        Registration.this.failed(why);
                        boolean hasGroupEnded = why.reason() == Reason.KEYSPACE_NOT_FOUND;
                        if (!isExpired && !hasGroupEnded && !core.isClosed())
                            scheduleRenewal(tenure.againNanos());
                    }
                };
        core.markUsed();
        new UnaryCall<>(group, method, request, machine, Registration::result, next)
                .asBackground()
                .begin();
    }

    private record RenewResult(Header header) implements CallResult {}

    private static RenewResult result(io.quorate.v1.KeepClientResponse response) {
        return new RenewResult(Wire.header(response.getHeader()));
    }

    /**
     * Assigns the next write its sequence number.
     *
     * @throws KvException if too many writes are unanswered
     */
    synchronized Numbered next(RequestContext context) {
        OptionalLong sequence = numbering.next();
        if (sequence.isEmpty()) {
            throw KvException.overloaded(
                    "a registered client has at most "
                            + Numbering.UNANSWERED_MAX
                            + " writes between the oldest unanswered one and the newest");
        }
        return new Numbered(
                sequence.getAsLong(),
                context.toBuilder()
                        .setClientId(tenure.client())
                        .setSequence(sequence.getAsLong())
                        .setLowestUnanswered(numbering.lowestUnanswered())
                        .build());
    }

    private synchronized void ended(long sequence) {
        numbering.ended(sequence);
    }

    /** The number of one write, and the context that carries it in the request. */
    final class Numbered {

        private final long sequence;
        private final RequestContext context;

        private Numbered(long sequence, RequestContext context) {
            this.sequence = sequence;
            this.context = context;
        }

        RequestContext context() {
            return context;
        }

        /** Gives up the number of a write that the client never sends. */
        void drop() {
            ended(sequence);
        }

        /** Marks the write as answered, and then notifies the caller. */
        <T> Completion<T> ending(Completion<? super T> then) {
            return new Completion<>() {
                @Override
                public void succeeded(T result) {
                    ended(sequence);
                    then.succeeded(result);
                }

                @Override
                public void failed(KvException why) {
                    Registration.this.failed(why);
                    ended(sequence);
                    then.failed(why);
                }
            };
        }
    }
}
