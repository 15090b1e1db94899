package io.quorate.deploy.longlived;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RequestOptions;
import io.quorate.client.WatchListener;
import io.quorate.client.WatchQuery;
import io.quorate.client.WatchUpdate;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.LeasesGrpc;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A client that records which member each of its gRPC calls goes to. Thread-safe. */
final class RecordedClient implements AutoCloseable {

    /** One gRPC call. Its request is the first message. */
    private record Attempt(
            String method,
            String address,
            CompletableFuture<Object> request,
            CompletableFuture<Status> end) {

        Attempt(String method, String address) {
            this(method, address, new CompletableFuture<>(), new CompletableFuture<>());
        }

        boolean isOf(MethodDescriptor<?, ?> other) {
            return method.equals(other.getFullMethodName());
        }

        boolean hasSucceeded() {
            return end.isDone() && end.join().isOk();
        }

        boolean hasRenewed(long lease) {
            return hasSucceeded()
                    && request.getNow("") instanceof KeepLeaseRequest renewal
                    && renewal.getLease() == lease;
        }
    }

    private final List<Attempt> attempts = new CopyOnWriteArrayList<>();
    private final AtomicReference<String> methodToLose = new AtomicReference<>("");
    private final ExecutorService callbacks = Executors.newSingleThreadExecutor();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final KvClient client;
    private volatile List<Attempt> openAtEvent = List.of();
    private volatile int attemptsBeforeEvent;

    RecordedClient(List<String> endpoints, Duration timeout) {
        client =
                TestCertificates.clientBuilder()
                        .endpoints(endpoints)
                        .options(RequestOptions.defaults().withTimeout(timeout))
                        .executor(callbacks)
                        .interceptors(new Recorder())
                        .build();
    }

    KvClient client() {
        return client;
    }

    boolean hasOpenCall(MethodDescriptor<?, ?> method, String address) {
        return openCalls(method, address) > 0;
    }

    long openCalls(MethodDescriptor<?, ?> method, String address) {
        return open().filter(each -> each.isOf(method) && each.address().equals(address)).count();
    }

    boolean hasOpenCall(MethodDescriptor<?, ?> method) {
        return open().anyMatch(each -> each.isOf(method));
    }

    private Stream<Attempt> open() {
        return attempts.stream().filter(each -> !each.end().isDone());
    }

    /** Whether the member at an address was the last to grant or renew a lease. */
    boolean renewsAt(String address) {
        return attempts.stream()
                .filter(each ->
                        each.isOf(LeasesGrpc.getGrantMethod())
                                || each.isOf(LeasesGrpc.getKeepOnceMethod()))
                .filter(Attempt::hasSucceeded)
                .reduce((_, later) -> later)
                .filter(last -> last.address().equals(address))
                .isPresent();
    }

    /** Whether a renewal of a lease that begins from now on has succeeded. */
    BooleanSupplier nextRenewal(long lease) {
        int earlier = attempts.size();
        return () -> attempts.stream().skip(earlier).anyMatch(each -> each.hasRenewed(lease));
    }

    /** Waits until an attempt to renew a lease has failed since the event began. */
    void awaitFailedRenewal() {
        Polling.await(
                "a renewal fails",
                () ->
                        attempts.stream()
                                .skip(attemptsBeforeEvent)
                                .filter(each -> each.isOf(LeasesGrpc.getKeepOnceMethod()))
                                .anyMatch(each -> each.end().isDone() && !each.hasSucceeded()));
    }

    /** Called just before the event. */
    void noteOpenCalls() {
        attemptsBeforeEvent = attempts.size();
        openAtEvent = open().toList();
    }

    /**
     * Checks that the client has left a silent member by its own rules. Its ping would break the
     * connection too, but only after 10 to 20 s. Both timers run on one loop, so their order does
     * not depend on the machine's speed.
     */
    void assertLeftBeforePingFailed(MethodDescriptor<?, ?> method) {
        for (Attempt each : openAtEvent) {
            String end = each.end().getNow(Status.OK).toString();
            assertFalse(
                    each.isOf(method) && end.contains("Keepalive failed"),
                    "left only after: " + end);
        }
    }

    /** The next request of a method does not arrive, so its call stays open for a while. */
    void loseNextRequest(MethodDescriptor<?, ?> method) {
        methodToLose.set(method.getFullMethodName());
    }

    boolean hasLostRequest() {
        return methodToLose.get().isEmpty();
    }

    /** Returns when a listener holds the executor's thread. */
    void blockCallbacks() {
        var blocked = new CompletableFuture<Void>();
        var listener =
                new WatchListener() {
                    @Override
                    public void updated(WatchUpdate update) {
                        blocked.complete(null);
                        unblocked.join();
                    }

                    @Override
                    public void ended(KvException why) {
                        blocked.completeExceptionally(why);
                    }
                };
        var _ = client.watch(WatchQuery.key(Bytes.utf8("unused")), listener);
        blocked.join();
    }

    void unblockCallbacks() {
        unblocked.complete(null);
    }

    @Override
    public void close() {
        unblockCallbacks();
        client.close();
        callbacks.shutdown();
    }

    private final class Recorder implements ClientInterceptor {

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            String name = method.getFullMethodName();
            var attempt = new Attempt(name, next.authority());
            attempts.add(attempt);
            boolean isLost = name.equals(methodToLose.get());
            if (isLost) methodToLose.set("");
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(recording(listener, attempt), headers);
                }

                @Override
                public void sendMessage(Q message) {
                    attempt.request().complete(message);
                    if (!isLost) super.sendMessage(message);
                }

                @Override
                public void halfClose() {
                    if (!isLost) super.halfClose();
                }
            };
        }

        private static <R> ClientCall.Listener<R> recording(
                ClientCall.Listener<R> listener, Attempt attempt) {
            return new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    attempt.end().complete(status);
                    super.onClose(status, trailers);
                }
            };
        }
    }
}
