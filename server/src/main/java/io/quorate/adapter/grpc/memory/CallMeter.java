package io.quorate.adapter.grpc.memory;

import com.google.protobuf.MessageLite;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.quorate.peer.v1.PeerGrpc;
import io.quorate.v1.PipelineRequest;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Counts the bytes of one call. A request counts from its first byte on. If there is no memory for
 * the next one, the service that handles the call is notified once to end it.
 */
public final class CallMeter extends ServerStreamTracer {

    /** About how much memory a waiting operation of a pipeline takes beside its request. */
    public static final int OPERATION_BYTES = 128;

    private static final Context.Key<CallMeter> OF_CALL =
            Context.keyWithDefault(
                    "metered",
                    new CallMeter(CallMemory.of(Long.MAX_VALUE, Long.MAX_VALUE), Runnable::run));

    /** So much of a parsed request is within the memory that each call may take. */
    private static final int UNCOUNTED_BYTES_MAX = 4 << 10;

    private final CallMemory memory;
    private final Executor loop;
    private final AtomicLong held = new AtomicLong();
    private Runnable onOverload = () -> {};
    private Consumer<Status> onMalformed = _ -> {};
    private int parsedBytes;
    private boolean isStranger;
    private boolean isOverloaded;
    private boolean hasDropped;
    private volatile boolean isClosed;

    private CallMeter(CallMemory memory, Executor loop) {
        this.memory = memory;
        this.loop = loop;
    }

    /** Makes a counter for each call. */
    public static Factory factory(CallMemory memory, Executor loop) {
        return new Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                memory.calls().incrementAndGet();
                return new CallMeter(memory, loop);
            }
        };
    }

    /** The same for the peers' port, where the members' own messages do not count. */
    public static Factory ofForwarded(CallMemory memory, Executor loop) {
        Factory counting = factory(memory, loop);
        return new Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return method.startsWith(PeerGrpc.SERVICE_NAME)
                        ? new ServerStreamTracer() {}
                        : counting.newServerStreamTracer(method, headers);
            }
        };
    }

    /**
     * The counter of the call that is being handled. Outside of calls, a counter without limits.
     */
    public static CallMeter ofCall() {
        return OF_CALL.get();
    }

    /**
     * Sets what ends the call if there is no memory for what it sends.
     *
     * @param end called on the loop, after everything that arrived so far was handled
     */
    public void onOverload(Runnable end) {
        onOverload = end;
    }

    /** Sets what ends the call if a request is no valid message. */
    void onMalformed(Consumer<Status> end) {
        onMalformed = end;
    }

    /** Ends the call, because a request is no valid message. On the loop. */
    void refuseMalformed(Status why) {
        hasDropped = true;
        onMalformed.accept(why);
    }

    /** Moves the call to the limits for strangers, or back. On the loop. */
    public void setStranger(boolean is) {
        if (is == isStranger || isClosed) return;
        budget().release(held.get());
        isStranger = is;
        var _ = budget().acquire(held.get());
        memory.strangerCalls().addAndGet(is ? 1 : -1);
    }

    public boolean isStranger() {
        return isStranger;
    }

    private RequestBudget budget() {
        return isStranger ? memory.strangerRequests() : memory.requests();
    }

    /** Has the service end the call, because there is no memory for what it sends. On the loop. */
    void refuseNow() {
        if (!isOverloaded) memory.requests().countRefusal();
        isOverloaded = true;
        onOverload.run();
    }

    /**
     * Counts what a request takes beyond its bytes on the wire, before it is parsed. If there is no
     * memory for that, this refuses the call. On the loop.
     */
    boolean admitParsed(long bytes) {
        parsedBytes = Math.toIntExact(bytes);
        if (bytes <= UNCOUNTED_BYTES_MAX) return true;
        if (!isClosed && !hasDropped) {
            if (budget().tryAcquireWhole(bytes)) {
                held.addAndGet(bytes);
                return true;
            }
            refuseNow();
        }
        hasDropped = true;
        return false;
    }

    /**
     * What the last request takes beyond its bytes on the wire. A stream that keeps the request
     * counts that too.
     */
    public int parsedBytes() {
        return parsedBytes;
    }

    /** All that the last request takes while it waits for its response. */
    public long memoryBytes(Object request) {
        long wire = request instanceof MessageLite message ? message.getSerializedSize() : 0;
        long operations = request instanceof PipelineRequest batch ? batch.getOperationsCount() : 0;
        return wire + parsedBytes + operations * OPERATION_BYTES;
    }

    /** Whether a request was not parsed. Neither it nor a later one may be handled. */
    boolean hasDropped() {
        return hasDropped;
    }

    /** The bytes that count now. */
    long held() {
        return held.get();
    }

    /** Whether there was no memory for the last bytes. */
    public boolean isOverloaded() {
        return isOverloaded;
    }

    /**
     * Keeps counting what has arrived, even if the call ends, until the caller runs the result,
     * once.
     */
    public Runnable retain() {
        long retained = held.getAndSet(0);
        RequestBudget budget = budget();
        return () -> budget.release(retained);
    }

    /** Counts a request again that was refused, and waits for another attempt. */
    public void holdAtLeast(long bytes) {
        long more = bytes - held.get();
        if (more <= 0 || isClosed) return;
        var _ = budget().acquire(more);
        held.addAndGet(more);
    }

    /** Stops counting what has arrived, because it is answered or counted elsewhere. */
    void release() {
        budget().release(held.getAndSet(0));
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(OF_CALL, this);
    }

    @Override
    public void inboundWireSize(long bytes) {
        boolean hasCapacity = budget().acquire(bytes);
        long all = held.addAndGet(bytes);
        if (hasCapacity || isOverloaded || all <= RequestBudget.SMALL_BYTES_MAX) return;
        isOverloaded = true;
        memory.requests().countRefusal();
        // The call may get another service until then.
        loop.execute(() -> onOverload.run());
    }

    @Override
    public void outboundWireSize(long bytes) {
        memory.responses().sent(bytes);
    }

    @Override
    public void streamClosed(Status status) {
        release();
        setStranger(false);
        isClosed = true;
        memory.calls().decrementAndGet();
    }
}
