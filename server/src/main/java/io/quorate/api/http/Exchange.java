package io.quorate.api.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.rpc.Code;
import com.google.rpc.Status;

import io.grpc.Attributes;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.concurrent.EventExecutor;
import io.quorate.api.LocalCall;
import io.quorate.api.LocalClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Serves one HTTP request. {@link HttpApi} translates the request into an in-process gRPC call, and
 * {@link LocalClient} makes that call. This class then writes the call's responses to the HTTP
 * client, one at a time. Runs on the event loop, but large messages are translated in a thread
 * pool.
 */
final class Exchange {

    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    /**
     * The largest message that is converted between HTTP and gRPC form on the event loop, rather
     * than in the thread pool. Converting it takes under a millisecond.
     */
    private static final int INLINE_BYTES_MAX = 16 << 10;

    /**
     * How long a client may leave a response unread. After this time, the node disconnects the
     * client, but only if the node has reached its memory limit for unread responses.
     */
    private static final long UNREAD_SECONDS_MAX = 10;

    /** A streaming call's service is asked to pause while this many response bytes are unsent. */
    private static final int UNWRITTEN_BYTES_MAX = 32 << 10;

    private static final Status TIMED_OUT =
            status(Code.UNAVAILABLE, "the member has ended the call");
    private static final Status TOO_LARGE =
            status(
                    Code.INVALID_ARGUMENT,
                    "the response has more than 16 MiB: set a limit, or use gRPC");

    private final HttpGateway gateway;
    private final ChannelHandlerContext context;
    private final HttpApi api;
    private final Supplier<ResponseWriter.Framing> framing;
    private final Runnable onEnd;
    private final ResponseWriter out;
    private Optional<OpenCall<?>> openCall = Optional.empty();
    private Optional<Future<?>> unreadCheck = Optional.empty();

    /** Whether a message is being converted to or from gRPC, or written to the socket. */
    private boolean isBusy;

    private int bodyBytes;
    private boolean isInPool;
    private boolean isClosed;

    /** Creates an exchange, which runs {@code onEnd} once it has written the whole response. */
    Exchange(
            HttpGateway gateway,
            ChannelHandlerContext context,
            HttpApi api,
            Supplier<ResponseWriter.Framing> framing,
            Runnable onEnd) {
        this.gateway = gateway;
        this.context = context;
        this.api = api;
        this.framing = framing;
        this.onEnd = onEnd;
        this.out = new ResponseWriter(context.alloc());
    }

    /**
     * Translates an HTTP request into an API call, and starts the call.
     *
     * @param body the request's body. The caller has reserved its size in the node's memory budget
     *     for requests. This class releases that memory once the API call has made its own
     *     reservation
     * @param connection the addresses and the certificate of the client
     */
    void call(HttpRequest request, ByteString body, Attributes connection) {
        bodyBytes = body.size();
        var translated = new AtomicReference<HttpApi.Call<?, ?>>();
        run(
                bodyBytes,
                () -> translated.set(api.translate(request, body)),
                failure -> {
                    if (failure.isPresent() || isClosed) {
                        releaseBody();
                        failure.ifPresent(this::failed);
                    } else {
                        start(translated.get(), connection);
                    }
                });
    }

    private <Q, A extends Message> void start(HttpApi.Call<Q, A> call, Attributes connection) {
        var open = new OpenCall<>(call.responder());
        openCall = Optional.of(open);
        open.call = Optional.of(gateway.client.start(call.request(), connection, open));
        isBusy = false;
        advance();
    }

    private void releaseBody() {
        gateway.memory.requests().release(bodyBytes);
        bodyBytes = 0;
    }

    /** Ends the open call, if any, and sends its client a timeout error. */
    void timeOut() {
        openCall.flatMap(open -> open.call).ifPresent(LocalCall::timeOut);
    }

    void refuse(HttpRefusal why) {
        write(0, () -> api.refuse(why, out), true);
    }

    /** Writes the call's next response or final status, unless a write is still in progress. */
    private void advance() {
        if (!isBusy && !isClosed) openCall.ifPresent(OpenCall::writeNext);
    }

    /**
     * The API call made for this HTTP request. Until its responses are written to the socket, they
     * count against the node's memory limit for unread responses.
     */
    private final class OpenCall<A extends Message> implements LocalCall.Caller<A> {

        private final HttpApi.Responder<A> responder;
        private final Queue<A> unwritten = new ArrayDeque<>(1);
        private final AtomicLong unwrittenBytes = new AtomicLong();
        private Optional<LocalCall<?, A>> call = Optional.empty();
        private Optional<Status> end = Optional.empty();

        /** Whether the response at the head of {@code unwritten} has started to be written. */
        private boolean isFirstTaken;

        OpenCall(HttpApi.Responder<A> responder) {
            this.responder = responder;
        }

        @Override
        public void sent() {
            releaseBody();
        }

        @Override
        public void received(A response) {
            unwritten.add(response);
            count(response.getSerializedSize());
            context.executor().execute(Exchange.this::advance);
        }

        private void count(long bytes) {
            unwrittenBytes.addAndGet(bytes);
            gateway.memory.responses().pending(bytes);
        }

        @Override
        public boolean isReady() {
            return unwrittenBytes.get() < UNWRITTEN_BYTES_MAX;
        }

        @Override
        public void ended(Optional<StatusRuntimeException> failure) {
            releaseBody();
            Status status =
                    failure.map(StatusProto::fromThrowable).orElse(Status.getDefaultInstance());
            end =
                    Optional.of(
                            status.getCode() == Code.DEADLINE_EXCEEDED_VALUE ? TIMED_OUT : status);
            context.executor().execute(Exchange.this::advance);
        }

        void writeNext() {
            if (isFirstTaken && !responder.hasMoreParts()) dropFirst();
            A next = unwritten.peek();
            if (next == null) {
                end.ifPresent(this::writeEnd);
            } else if (next.getSerializedSize() > HttpApi.Responder.WHOLE_BYTES_MAX
                    && !responder.writesParts()) {
                writeEnd(TOO_LARGE);
            } else {
                isFirstTaken = true;
                write(next.getSerializedSize(), () -> responder.respond(next, out), false);
            }
        }

        private void dropFirst() {
            boolean wasReady = isReady();
            isFirstTaken = false;
            count(-unwritten.remove().getSerializedSize());
            if (!wasReady && isReady()) call.ifPresent(LocalCall::ready);
        }

        private void writeEnd(Status status) {
            Runnable last =
                    status.getCode() == Code.OK_VALUE
                            ? () -> {}
                            : () -> responder.fail(status, out);
            write(0, last, true);
        }

        void close() {
            call.ifPresent(LocalCall::cancel);
            releaseBody();
            unwritten.clear();
            count(-unwrittenBytes.get());
        }
    }

    private void write(int bytes, Runnable step, boolean isLast) {
        run(
                bytes,
                step,
                failure -> {
                    if (failure.isPresent()) failed(failure.get());
                    else if (!isClosed) send(isLast);
                });
    }

    private void send(boolean isLast) {
        ChannelFuture sent = out.send(context, isLast, framing.get());
        EventExecutor loop = context.executor();
        if (!sent.isDone()) {
            Runnable evict = this::evictIfInTheWay;
            var check = loop.scheduleWithFixedDelay(evict, UNREAD_SECONDS_MAX, 1, TimeUnit.SECONDS);
            unreadCheck = Optional.of(check);
        }
        sent.addListener(_ -> {
            unreadCheck.ifPresent(check -> check.cancel(false));
            isBusy = false;
            if (isClosed) return;
            if (!sent.isSuccess()) {
                var _ = context.close();
            } else if (isLast) {
                close();
                onEnd.run();
            } else {
                loop.execute(this::advance);
            }
        });
    }

    private void evictIfInTheWay() {
        if (gateway.memory.responses().hasCapacity()) return;
        var _ = context.close();
    }

    private void failed(Throwable why) {
        if (isClosed) return;
        if (why instanceof HttpRefusal refusal) refuse(refusal);
        else broken(why);
    }

    private Void broken(Throwable why) {
        LOG.error("an HTTP request has failed", why);
        var _ = context.close();
        return null;
    }

    /**
     * Runs a step, in the thread pool if {@code bytes} is large. Then calls {@code then} on the
     * event loop, with the step's exception if it threw one.
     */
    private void run(int bytes, Runnable step, Consumer<Optional<Throwable>> then) {
        isBusy = true;
        isInPool = bytes > INLINE_BYTES_MAX;
        Executor there = isInPool ? gateway.pool : Runnable::run;
        Executor back = isInPool ? context.executor() : Runnable::run;
        var _ =
                CompletableFuture.runAsync(step, there)
                        .<Void>handleAsync(
                                (_, failure) -> {
                                    isInPool = false;
                                    if (isClosed) out.release();
                                    then.accept(
                                            Optional.ofNullable(failure).map(Throwable::getCause));
                                    return null;
                                },
                                back)
                        .exceptionally(this::broken);
    }

    private static Status status(Code code, String message) {
        return Status.newBuilder().setCode(code.getNumber()).setMessage(message).build();
    }

    /** Frees all queued responses, and cancels the call if it is still running. */
    void close() {
        isClosed = true;
        openCall.ifPresent(OpenCall::close);
        if (!isInPool) out.release();
    }
}
