package io.quorate.api.etcd;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.Message;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.api.Dispatcher;
import io.quorate.api.InnerCalls;
import io.quorate.api.InnerCalls.InnerCall;
import io.quorate.api.LocalCall;
import io.quorate.api.MethodSpec;
import io.quorate.api.forward.Forwarder;
import io.quorate.api.group.ReadLevel;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.memory.CallMeter;
import io.quorate.etcd.Etcd;
import io.quorate.transport.Responses;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.ResponseHeader;
import io.quorate.wire.AuthorizationHeader;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.KeyspaceHeader;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One call from an etcd client. This node serves the etcd call by making in-process calls to
 * Quorate's API, called "inner calls". Inner calls go through the {@link Dispatcher}, and are
 * canceled if the client leaves. Runs on the event loop, and completes its futures there.
 */
final class EtcdCall {

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private final EtcdNode node;
    private final EtcdCaller client;
    private final Context context;
    private final CallMeter meter;
    private final InnerCalls inner;

    /** Whether the client still wants a failed request to be retried. */
    private final BooleanSupplier isWanted;

    private Runnable onEnd = () -> {};
    private boolean hasEnded;

    EtcdCall(EtcdNode node, EtcdCaller client, Context context) {
        this(node, client, context, () -> true);
    }

    private EtcdCall(EtcdNode node, EtcdCaller client, Context context, BooleanSupplier isWanted) {
        this.isWanted = isWanted;
        this.node = node;
        this.client = client;
        this.context = context;
        this.meter = CallMeter.of(context);
        this.inner = new InnerCalls(node.loop(), client.connection(), this::hasEnded);
    }

    static Optional<String> authorization(Metadata headers) {
        return Optional.ofNullable(headers.get(TOKEN))
                .or(() -> Optional.ofNullable(headers.get(AuthorizationHeader.KEY)))
                .filter(secret -> !secret.isEmpty())
                .map(secret -> secret.contains(" ") ? secret : AuthorizationHeader.text(secret));
    }

    /** Creates a new call for the same client. The new call continues even if the client leaves. */
    EtcdCall detached() {
        return new EtcdCall(node, client, context.fork());
    }

    /**
     * Like {@link #detached}, except that retries stop once this call has ended. So if the client
     * disconnects, a request in progress runs to completion, but is not retried if it fails.
     */
    EtcdCall uncancelable() {
        return new EtcdCall(node, client, context.fork(), () -> !hasEnded);
    }

    EtcdNode node() {
        return node;
    }

    /** A response header with the revision that this member has applied. */
    Etcd.ResponseHeader header() {
        return node.header();
    }

    /** Builds an etcd response header that has the revision of the given Quorate header. */
    Etcd.ResponseHeader header(ResponseHeader own) {
        return node.header(own.getRevision());
    }

    Etcd.HeaderResponse acknowledge() {
        return Etcd.HeaderResponse.newBuilder().setHeader(header()).build();
    }

    /** Waits until this member has applied the write, then returns a header-only response. */
    CompletableFuture<Etcd.HeaderResponse> acknowledge(ResponseHeader ofWrite) {
        var response = Etcd.HeaderResponse.newBuilder();
        return waits().applied(ofWrite).thenApply(header -> response.setHeader(header).build());
    }

    EtcdCaller client() {
        return client;
    }

    /**
     * The headers for an in-process call to Quorate's API. They carry the etcd client's credential
     * and keyspace.
     */
    Metadata innerHeaders(MethodDescriptor<?, ?> method) {
        Metadata headers = client.headers();
        SelectedKeyspace keyspace = node.keyspace();
        if (keyspace.isDefault() && !node.dispatcher().access().hasHomes()) return headers;
        headers.put(KeyspaceHeader.KEY, keyspace.name());
        if (client.needsLeader()) headers.put(Forwarder.NEEDS_LEADER, "true");
        if (method.equals(ClusterGrpc.getStatusMethod()))
            GroupHeader.addTo(headers, keyspace.group().value());
        return headers;
    }

    boolean isEncrypted() {
        return client.remote().isEncrypted();
    }

    boolean hasCertificate() {
        return !client.remote().fingerprints().isEmpty();
    }

    /** Ends this call and cancels its inner calls, once the client has left or has its response. */
    void end() {
        hasEnded = true;
        onEnd.run();
        inner.cancelAll();
    }

    /** Ends this call, and closes its response stream with the given error. */
    void fail(StreamObserver<?> responses, StatusRuntimeException why) {
        if (hasEnded) return;
        end();
        Responses.fail(responses, why);
    }

    /**
     * Runs {@code then} once {@code step} has succeeded. If {@code step} fails, closes the response
     * stream with that error instead.
     */
    void whenDone(CompletableFuture<?> step, StreamObserver<?> responses, Runnable then) {
        Runnable unlessEnded =
                () -> {
                    if (!hasEnded) then.run();
                };
        var _ =
                step.thenRun(unlessEnded)
                        .whenComplete((_, why) -> {
                            if (why != null) fail(responses, EtcdErrors.status(why));
                        });
    }

    /**
     * Charges a unary response to the user's memory limit until the client has read it. Returns the
     * same response.
     */
    <A extends Message> A held(A response) {
        meter.holdResponse(response);
        return response;
    }

    /** Registers an action that {@link #end} runs before it cancels the inner calls. */
    void onEnd(Runnable action) {
        Runnable before = onEnd;
        onEnd =
                () -> {
                    before.run();
                    action.run();
                };
    }

    CallMeter meter() {
        return meter;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Whether a client wants its call to fail while this member has no leader. */
    static boolean needsLeader(Metadata headers) {
        return "true".equals(headers.get(Forwarder.NEEDS_LEADER));
    }

    /** Lets this call wait for the local replica, for example until it has applied a write. */
    ReplicaWaits waits() {
        return new ReplicaWaits(this);
    }

    /**
     * Creates an in-process call to Quorate's API. It runs in this call's gRPC context, plus any
     * context values that {@code more} adds.
     */
    <Q, A> InnerCall<Q, A> newInnerCall(
            MethodDescriptor<Q, A> method,
            UnaryOperator<Context> more,
            LocalCall.Caller<A> caller) {
        return inner.newCall(more.apply(context), method, caller);
    }

    /** Passes an in-process call to the dispatcher. The call may end before this method returns. */
    <Q, A> void start(InnerCall<Q, A> call, MethodSpec<Q> spec, Q request) {
        call.start(
                node.dispatcher().handler(client.port(), spec),
                innerHeaders(spec.method()),
                request);
    }

    /** Makes a unary call, and retries after a transient failure where that is safe. */
    <Q, A> CompletableFuture<A> ask(MethodDescriptor<Q, A> method, Q request) {
        return ask(method, request, () -> false);
    }

    /**
     * Makes a unary call that only reads, and retries after a transient failure.
     *
     * @param isLocal checked before each attempt. If true, the attempt reads from this member's own
     *     replica without asking the leader: see {@link ReadLevel#IS_LOCAL}
     */
    <Q, A> CompletableFuture<A> ask(
            MethodDescriptor<Q, A> method, Q request, BooleanSupplier isLocal) {
        return new RetriedRequest<>(this, method, request, _ -> true, isLocal).send();
    }

    /**
     * Makes a call that can return any number of responses. A failed call is retried only if no
     * response has arrived yet.
     *
     * @param goesOn handles each response, and returns whether to read more responses; may throw a
     *     gRPC error
     */
    <Q extends Message, A> CompletableFuture<Void> read(
            MethodDescriptor<Q, A> method, Q request, Predicate<A> goesOn) {
        return new RetriedRequest<>(this, method, request, goesOn, () -> false)
                .send()
                .thenAccept(_ -> {});
    }

    /**
     * Retries a unary call as {@link #ask} would. The caller has made the first attempt itself:
     * that attempt began at {@code startNanos}, and ended with {@code failure}.
     */
    <Q extends Message, A> CompletableFuture<A> retry(
            MethodDescriptor<Q, A> method,
            Q request,
            long startNanos,
            StatusRuntimeException failure) {
        return new RetriedRequest<>(this, method, request, _ -> true, () -> false)
                .sendAgain(startNanos, failure);
    }

    /** Whether an operation that started at this time may still be retried. */
    boolean mayRetry(long startNanos) {
        return !hasEnded
                && isWanted.getAsBoolean()
                && !node.group().isFenced()
                && RetryLoop.hasTime(startNanos);
    }

    CompletableFuture<Void> pause(long millis) {
        var over = new CompletableFuture<Void>();
        var _ = node.loop().schedule(() -> over.complete(null), millis, MILLISECONDS);
        return over;
    }
}
