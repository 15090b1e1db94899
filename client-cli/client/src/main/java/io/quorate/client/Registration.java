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

    private final Core core;
    private final Group group;
    private final Tenure tenure;
    private final Numbering numbering = new Numbering();
    private volatile boolean isOver;

    Registration(Group group, long id, long ttlMs) {
        this.core = group.core();
        this.group = group;
        this.tenure = new Tenure(id, TimeUnit.MILLISECONDS.toNanos(ttlMs));
    }

    /** Whether the registration has expired in the cluster. */
    boolean isOver() {
        return isOver;
    }

    private void failed(KvException why) {
        if (Tenure.isOver(why.reason())) isOver = true;
    }

    /** Begins to renew the registration. */
    Registration kept() {
        keepAfter(tenure.pauseNanos());
        return this;
    }

    private void keepAfter(long nanos) {
        core.afterwards(nanos, this::keep);
    }

    private void keep() {
        var request = KeepClientRequest.newBuilder().setClientId(tenure.client()).build();
        long deadline = System.nanoTime() + tenure.patienceNanos();
        var machine = new CallMachine(group.routing(), CallKind.WRITE_ONCE, deadline);
        var method = ClientsGrpc.getKeepAliveMethod();
        Completion<KeptResult> next =
                new Completion<>() {
                    @Override
                    public void succeeded(KeptResult result) {
                        kept();
                    }

                    @Override
                    public void failed(KvException why) {
                        Registration.this.failed(why);
                        boolean hasGroupEnded = why.reason() == Reason.KEYSPACE_NOT_FOUND;
                        if (!isOver && !hasGroupEnded && !core.isClosed())
                            keepAfter(tenure.againNanos());
                    }
                };
        core.used();
        new UnaryCall<>(group, method, request, machine, Registration::result, next)
                .asUpkeep()
                .begin();
    }

    private record KeptResult(Header header) implements Answer {}

    private static KeptResult result(io.quorate.v1.KeepClientResponse response) {
        return new KeptResult(Wire.header(response.getHeader()));
    }

    /**
     * Gives the next write its number.
     *
     * @throws KvException if too many are unanswered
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
