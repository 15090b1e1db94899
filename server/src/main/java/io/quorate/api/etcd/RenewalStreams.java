package io.quorate.api.etcd;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;
import io.quorate.etcd.Etcd;
import io.quorate.transport.Responses;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Closes lease keep-alive streams that this member cannot serve, early enough for clients to renew
 * their leases elsewhere. etcd clients switch members only when their stream ends. A client does
 * not notice that its member is cut off from the cluster, because the member still answers the
 * client's pings. Runs on the event loop.
 */
final class RenewalStreams {

    /**
     * The interval between checks for streams that must be closed. Even a new stream that this
     * member cannot serve stays open until the next check. This keeps clients from reconnecting in
     * a tight loop.
     */
    static final long CHECK_MILLIS = 50;

    /**
     * The fraction of a lease's TTL for which a renewal may go unanswered before the stream is
     * closed. The client must still have time to renew at another member. It has already waited a
     * third of the TTL before sending the renewal, and needs up to a second to open a new stream.
     */
    private static final double UNANSWERED_SHARE_MAX = 0.4;

    private final EventLoop loop;
    private final LongSupplier clock;
    private final Set<RenewalCall<?, ?>> open = new LinkedHashSet<>();
    private boolean isChecking;

    RenewalStreams(EventLoop loop, LongSupplier clock) {
        this.loop = loop;
        this.clock = clock;
    }

    /**
     * Starts monitoring a keep-alive stream.
     *
     * @param first this node's replica of the metadata group (group 1). Its state shows whether
     *     this node is cut off by a network partition
     */
    <Q, A> RenewalCall<Q, A> open(ServerCall<Q, A> client, EtcdGroup first) {
        var stream = new RenewalCall<>(client, first);
        open.add(stream);
        if (!isChecking) checkLater();
        return stream;
    }

    private void checkLater() {
        isChecking = !open.isEmpty();
        if (!isChecking) return;
        var _ = loop.schedule(this::check, CHECK_MILLIS, MILLISECONDS);
    }

    private void check() {
        long now = clock.getAsLong();
        for (RenewalCall<?, ?> stream : List.copyOf(open))
            stream.whyEnd(now).ifPresent(stream::end);
        checkLater();
    }

    /**
     * Wraps one keep-alive stream to track its unanswered renewals. The handler that serves or
     * forwards the stream uses this wrapper in place of the client's call.
     */
    final class RenewalCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final EtcdGroup first;
        private final Context context = Context.current();
        private ServerCall.Listener<Q> handler = new ServerCall.Listener<>() {};

        /**
         * How this node serves the stream: from a local replica, or by forwarding. Empty until the
         * stream's keyspace is known.
         */
        private Optional<EtcdNode> node = Optional.empty();

        private long unanswered;
        private long progressNanos = clock.getAsLong();

        /** The shortest TTL among the leases renewed on this stream; empty until one is renewed. */
        private Optional<Long> ttlNanos = Optional.empty();

        private boolean isSentAway;

        private RenewalCall(ServerCall<Q, A> client, EtcdGroup first) {
            super(client);
            this.first = first;
        }

        void routedTo(EtcdNode etcdNode) {
            node = Optional.of(etcdNode);
        }

        private Optional<StatusRuntimeException> whyEnd(long now) {
            Optional<EtcdGroup> own = node.filter(EtcdNode::isLocal).map(EtcdNode::group);
            if (own.isPresent() && own.get().hasLostLeader())
                return Optional.of(own.get().leaderlessError());
            if (node.isPresent() && unanswered == 0) return Optional.empty();
            long waitedNanos = now - progressNanos;
            return waitedNanos >= unansweredNanosMax()
                    ? Optional.of(EtcdAvailability.turnedAway())
                    : Optional.empty();
        }

        /**
         * How long a renewal may go unanswered before the stream is closed. The first case that
         * applies sets the limit:
         *
         * <ul>
         *   <li>A network partition is likely: this node seems cut off, or the metadata group
         *       (group 1) has lost its leader. Group 1 has the shortest timeouts, so it is the
         *       first group to notice a partition. The limit is short, but not zero, because the
         *       lease might be in a group that still works.
         *   <li>A renewal has succeeded, so a TTL is known. The limit is a fraction of the shortest
         *       TTL on the stream, but at least twice the time that an election can take.
         *   <li>This node forwards the stream to another member, which could hang. The limit is
         *       twice the time that an election can take.
         *   <li>Otherwise there is no limit.
         * </ul>
         */
        private long unansweredNanosMax() {
            if (first.isCutOff()) return first.electionNanos() / 10;
            if (first.hasLostLeader()) return first.electionNanos() / 2;
            long least = 2 * first.electionNanos();
            boolean isForwarded = node.isPresent() && !node.get().isLocal();
            return ttlNanos.map(ttl -> Math.max(least, (long) (ttl * UNANSWERED_SHARE_MAX)))
                    .orElse(isForwarded ? least : Long.MAX_VALUE);
        }

        private void end(StatusRuntimeException why) {
            if (!open.remove(this)) return;
            isSentAway = true;
            context.run(() -> {
                Responses.refuse(delegate(), why);
                handler.onCancel();
            });
        }

        @Override
        public void sendHeaders(Metadata headers) {
            if (!isSentAway) super.sendHeaders(headers);
        }

        @Override
        public void sendMessage(A response) {
            if (isSentAway) return;
            unanswered--;
            progressNanos = clock.getAsLong();
            if (response instanceof Etcd.LeaseKeepAliveResponse kept && kept.getTTL() > 0) {
                long keptNanos = SECONDS.toNanos(kept.getTTL());
                ttlNanos = Optional.of(Math.min(keptNanos, ttlNanos.orElse(keptNanos)));
            }
            super.sendMessage(response);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            open.remove(this);
            if (!isSentAway) super.close(status, trailers);
        }

        @Override
        public boolean isCancelled() {
            return isSentAway || super.isCancelled();
        }

        /**
         * Starts the handler that serves or forwards this keep-alive stream. Returns a listener
         * that counts the client's renewal requests and passes them to the handler.
         *
         * @param start starts the handler on the given call, and returns the handler's listener
         */
        ServerCall.Listener<Q> start(Function<ServerCall<Q, A>, ServerCall.Listener<Q>> start) {
            handler = start.apply(this);
            return new ServerCall.Listener<>() {
                @Override
                public void onMessage(Q request) {
                    if (unanswered++ == 0) progressNanos = clock.getAsLong();
                    pass(listener -> listener.onMessage(request));
                }

                @Override
                public void onHalfClose() {
                    pass(ServerCall.Listener::onHalfClose);
                }

                @Override
                public void onReady() {
                    pass(ServerCall.Listener::onReady);
                }

                @Override
                public void onCancel() {
                    open.remove(RenewalCall.this);
                    pass(ServerCall.Listener::onCancel);
                }

                @Override
                public void onComplete() {
                    open.remove(RenewalCall.this);
                    pass(ServerCall.Listener::onComplete);
                }
            };
        }

        private void pass(Consumer<ServerCall.Listener<Q>> event) {
            if (!isSentAway) event.accept(handler);
        }
    }
}
