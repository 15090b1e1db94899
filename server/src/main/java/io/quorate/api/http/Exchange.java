package io.quorate.api.http;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.Status;

import io.netty.buffer.ByteBufInputStream;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpRequest;
import io.quorate.call.memory.CallMemory;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Serves one HTTP request: translates it, makes its call, and writes each response before it takes
 * the next. On the loop, but large messages are translated in the pool.
 */
final class Exchange {

    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    /** To translate this much takes less than a millisecond. */
    private static final int INLINE_BYTES_MAX = 16 << 10;

    /** How long a client may leave a response unread while the budget of responses is used up. */
    private static final long UNREAD_SECONDS_MAX = 10;

    private interface Step {
        void run() throws IOException;
    }

    private final ChannelHandlerContext context;
    private final HttpApi api;
    private final CallMemory memory;
    private final Executor pool;
    private final Supplier<ResponseWriter.Framing> framing;
    private final Runnable onEnd;
    private final ResponseWriter out;
    private Optional<HttpApi.Responder> responder = Optional.empty();
    private Optional<TunnelCall> tunnelled = Optional.empty();
    private Optional<Future<?>> unreadCheck = Optional.empty();

    /** Whether a step or a write is under way. */
    private boolean isBusy;

    private boolean isInPool;
    private boolean isClosed;

    /**
     * @param onEnd runs when the whole response is written
     */
    Exchange(
            ChannelHandlerContext context,
            HttpApi api,
            CallMemory memory,
            Executor pool,
            Supplier<ResponseWriter.Framing> framing,
            Runnable onEnd) {
        this.context = context;
        this.api = api;
        this.memory = memory;
        this.pool = pool;
        this.framing = framing;
        this.onEnd = onEnd;
        this.out = new ResponseWriter(context.alloc());
    }

    /**
     * @param body counts in the budget of requests, until this releases it
     */
    void call(HttpRequest request, ByteString body, GrpcTunnel tunnel) {
        int bytes = body.size();
        var translated = new AtomicReference<HttpApi.Call>();
        run(
                bytes,
                () -> translated.set(api.translate(request, body)),
                failure -> {
                    if (failure.isPresent() || isClosed) {
                        memory.requests().release(bytes);
                        failure.ifPresent(this::failed);
                        return;
                    }
                    HttpApi.Call its = translated.get();
                    responder = Optional.of(its.responder());
                    tunnelled =
                            Optional.of(
                                    tunnel.start(
                                            its.method().getFullMethodName(),
                                            its.metadata(),
                                            this::advance));
                    tunnelled
                            .get()
                            .send(TunnelCall.frame(its.requests()))
                            .addListener(_ -> memory.requests().release(bytes));
                    isBusy = false;
                    advance();
                });
    }

    void refuse(HttpRefusal why) {
        write(0, () -> api.refuse(why, out), true);
    }

    /** Takes the next response or the end, if it has come and the last one is written. */
    void advance() {
        if (isBusy || isClosed || tunnelled.isEmpty()) return;
        HttpApi.Responder its = responder.orElseThrow();
        Optional<TunnelCall.Response> response =
                tunnelled.get().poll(() -> its.parts().isPresent());
        Optional<Status> end = tunnelled.get().end();
        if (response.isPresent()) {
            write(
                    response.get().bytes().readableBytes(),
                    () -> translate(response.get(), its),
                    false);
        } else if (end.isPresent()) {
            write(
                    0,
                    () -> {
                        if (end.get().getCode() != Code.OK_VALUE) its.fail(end.get(), out);
                    },
                    true);
        }
    }

    private void translate(TunnelCall.Response response, HttpApi.Responder by) throws IOException {
        try (var message = new ByteBufInputStream(response.bytes(), true)) {
            switch (response.extent()) {
                case WHOLE -> by.respond(message, out);
                case PART -> by.parts().orElseThrow().add(message, out);
                case LAST_PART -> by.parts().orElseThrow().finish(message, out);
            }
        }
    }

    private void write(int bytes, Step step, boolean isLast) {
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
        if (!sent.isDone())
            unreadCheck =
                    Optional.of(
                            context.executor()
                                    .scheduleWithFixedDelay(
                                            this::evictIfInTheWay,
                                            UNREAD_SECONDS_MAX,
                                            1,
                                            TimeUnit.SECONDS));
        sent.addListener(
                _ -> {
                    unreadCheck.ifPresent(check -> check.cancel(false));
                    isBusy = false;
                    if (isClosed) return;
                    if (!sent.isSuccess()) {
                        var _ = context.close();
                    } else if (isLast) {
                        close();
                        onEnd.run();
                    } else {
                        context.executor().execute(this::advance);
                    }
                });
    }

    private void evictIfInTheWay() {
        if (memory.responses().hasCapacity()) return;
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
     * @param then runs on the loop, with the step's failure
     */
    private void run(int bytes, Step step, Consumer<Optional<Throwable>> then) {
        isBusy = true;
        isInPool = bytes > INLINE_BYTES_MAX;
        Executor there = isInPool ? pool : Runnable::run;
        Executor back = isInPool ? context.executor() : Runnable::run;
        var _ =
                CompletableFuture.runAsync(() -> attempt(step), there)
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

    private static void attempt(Step step) {
        try {
            step.run();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Frees all, and cancels the call if it goes on. */
    void close() {
        isClosed = true;
        tunnelled.ifPresent(TunnelCall::close);
        if (!isInPool) out.release();
    }
}
