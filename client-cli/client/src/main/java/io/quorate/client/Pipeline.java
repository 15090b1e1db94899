package io.quorate.client;

import io.quorate.client.core.Numbering;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.ClientContext;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.client.internal.call.PipelineStreams;
import io.quorate.client.internal.route.PipelineOrder;

import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * A stream of operations that take effect in the order of the calls, without waiting for each
 * other's responses. A get sees every earlier put and no later one, at every consistency level.
 * Operations that wait while the stream is busy are sent as a batch. Simultaneous calls from
 * several threads may take effect in any order.
 *
 * <p>In a partitioned keyspace, an operation waits for the responses to all earlier operations in
 * other partitions. Its timeout then counts from the last response. {@link
 * KvClient#pipelinePerPartition()} is much faster, and keeps the order only within each partition.
 *
 * <p>If the cluster cannot run an operation now, the client retries it and all later ones until its
 * timeout. If the cluster refuses an operation permanently, only that operation fails.
 *
 * <p>If the stream breaks, writes that may have been sent have an unknown outcome, and may take
 * effect after later writes. With {@link KvClient#exactlyOnce()}, the client instead resends those
 * writes in order, with their original sequence numbers, so no outcome is unknown before the
 * timeout. A get that is resent after a broken stream may see a later put that had already taken
 * effect.
 *
 * <p>A pipeline holds a limited number of operations and bytes. When it is full, a further call
 * blocks until a response frees capacity. On the client's event loop, which must not block, that
 * call instead fails at once and changes nothing. Thread-safe.
 */
public final class Pipeline implements AutoCloseable {

    /** How many operations may be unanswered. */
    public static final int UNANSWERED_MAX = 8_192;

    /** The limit on the key and value bytes of all operations that await a response. */
    public static final int UNANSWERED_BYTES_MAX = 16 << 20;

    /** The fixed overhead that each operation counts toward the limit on unanswered bytes. */
    private static final int OPERATION_BYTES = 64;

    /**
     * An operation's keys and values count as at most this many bytes toward the pipeline's limit
     * on unanswered bytes. Without this cap, an oversized operation could never fit within that
     * limit.
     */
    private static final int PAYLOAD_BYTES_MAX = UNANSWERED_BYTES_MAX - OPERATION_BYTES;

    /**
     * How many failed operations are remembered, so that {@link #close} can throw the first failure
     * that the caller has not seen. Failures beyond this limit usually have the same cause.
     */
    private static final int FAILURES_MAX = 1_000;

    private final ClientContext core;
    private final PipelineStreams pipes = new PipelineStreams();
    private final CallFactory calls;
    private final int operationsMax;
    private final Semaphore operations;
    private final Throwable opener = new Throwable();
    private final Queue<UserFuture<?>> failures = new ArrayBlockingQueue<>(FAILURES_MAX);
    private final Semaphore bytes = new Semaphore(UNANSWERED_BYTES_MAX, true);

    /**
     * Creates a pipeline. An exactly-once client may have only a limited number of unanswered
     * writes. A pipeline uses at most half of them, so that the client can make other writes too.
     */
    Pipeline(CallFactory client, Optional<PipelineOrder> order) {
        this.core = client.core();
        this.calls = client.through(pipes, order);
        this.operationsMax =
                client.registrations().isPresent() ? Numbering.UNANSWERED_MAX / 2 : UNANSWERED_MAX;
        this.operations = new Semaphore(operationsMax, true);
        core.loop.execute(() -> core.pipelines.add(pipes));
    }

    /** Stores a value under a key. */
    public CompletableFuture<PutResult> put(Bytes key, Bytes value) {
        return submit(sizeOf(key, value), end -> calls.put(key, value, end));
    }

    /** Stores a value under a key. The key is removed after {@code ttl}, unless it is put again. */
    public CompletableFuture<PutResult> put(Bytes key, Bytes value, Duration ttl) {
        return submit(sizeOf(key, value), end -> calls.put(key, value, KeyExpiry.of(ttl), end));
    }

    /** Stores a key and its value. The key is deleted when the given lease ends. */
    public CompletableFuture<PutResult> put(Bytes key, Bytes value, long lease) {
        return submit(sizeOf(key, value), end -> calls.put(key, value, KeyExpiry.of(lease), end));
    }

    private static long sizeOf(Bytes key, Bytes value) {
        return (long) key.size() + value.size();
    }

    private static long sizeOf(Keys keys) {
        return keys instanceof Keys.Range range
                ? sizeOf(range.start(), range.end())
                : ((Keys.One) keys).key().size();
    }

    private static long sizeOf(Txn txn) {
        try {
            return Integer.toUnsignedLong(TxnWire.txn(txn).getSerializedSize());
        } catch (KvException invalid) {
            return 0; // The operation's future gets this failure.
        }
    }

    /** Reads a key at the client's consistency level, from the member this pipeline writes to. */
    public CompletableFuture<GetResult> get(Bytes key) {
        return this.<GetResult>submit(key.size(), end -> calls.get(key, end)).ofRead();
    }

    /** Removes a key. */
    public CompletableFuture<DeleteResult> delete(Bytes key) {
        return delete(Keys.of(key));
    }

    /** Removes the keys of a range, as one change; at most 10,000 keys and 2 MiB of values. */
    public CompletableFuture<DeleteResult> delete(Keys keys) {
        return submit(sizeOf(keys), end -> calls.delete(keys, end));
    }

    /** Runs a transaction. */
    public CompletableFuture<TxnResult> txn(Txn txn) {
        return submit(sizeOf(txn), end -> calls.txn(txn, end));
    }

    /** Waits until every earlier operation has succeeded or failed. */
    public void flush() {
        if (core.loop.isOnLoop()) {
            throw new IllegalStateException("the client's event loop would wait for itself");
        }
        operations.acquireUninterruptibly(operationsMax);
        operations.release(operationsMax);
    }

    /**
     * Waits as {@link #flush} does, and ends the stream.
     *
     * @throws KvException if an operation has failed and nobody has used its future: no stage was
     *     added to it, and no thread has waited for it. Throws the first such failure.
     */
    @Override
    public void close() {
        if (!core.isClosed() && !core.loop.isOnLoop()) flush();
        core.loop.execute(() -> {
            pipes.close();
            core.pipelines.remove(pipes);
        });
        var unobserved = failures.stream().filter(each -> !each.isObserved()).findFirst();
        failures.clear();
        unobserved.ifPresent(CallFutures::result);
    }

    /**
     * Waits for capacity, and sends an operation. One that is larger than the pipeline's whole byte
     * limit waits until the pipeline is empty, and is then rejected as too large.
     */
    private <T> UserFuture<T> submit(long payloadBytes, Function<Completion<T>, LoopTask> call) {
        int itsBytes = (int) Math.min(payloadBytes, PAYLOAD_BYTES_MAX) + OPERATION_BYTES;
        CompletableFuture<T> answered = admitted(itsBytes, call);
        var future = UserFuture.of(core, answered, opener);
        CallFutures.then(answered, result -> {}, why -> keepFailed(future));
        return future;
    }

    private void keepFailed(UserFuture<?> future) {
        if (failures.offer(future)) return;
        if (failures.removeIf(UserFuture::isObserved)) failures.offer(future);
    }

    private <T> CompletableFuture<T> admitted(
            int itsBytes, Function<Completion<T>, LoopTask> call) {
        if (core.loop.isOnLoop() && !tryAcquire(itsBytes))
            return CompletableFuture.failedFuture(KvException.overloaded("this pipeline is full"));
        if (!core.loop.isOnLoop() && !acquire(itsBytes))
            return CompletableFuture.failedFuture(
                    KvException.notDone(Reason.CANCELLED, "interrupted"));
        Runnable ended =
                () -> {
                    bytes.release(itsBytes);
                    operations.release();
                };
        var future = new CallFutures.CallFuture<T>();
        var ending = new Ending<>(future, ended);
        try {
            future.begin(core, call.apply(ending));
        } catch (KvException notSent) {
            ending.failed(notSent);
        } catch (RuntimeException | Error notMade) {
            ended.run();
            throw notMade;
        }
        return future;
    }

    private boolean tryAcquire(int itsBytes) {
        if (!operations.tryAcquire()) return false;
        if (bytes.tryAcquire(itsBytes)) return true;
        operations.release();
        return false;
    }

    /** Waits for capacity. Returns false if interrupted, leaving the interrupt flag set. */
    private boolean acquire(int itsBytes) {
        int acquired = 0;
        try {
            operations.acquire();
            acquired++;
            bytes.acquire(itsBytes);
            return true;
        } catch (InterruptedException interrupted) {
            operations.release(acquired);
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Wraps an operation's callback, to free its capacity in the pipeline when it completes. */
    private record Ending<T>(Completion<T> then, Runnable ended) implements Completion<T> {

        @Override
        public void succeeded(T result) {
            then.succeeded(result);
            ended.run();
        }

        @Override
        public void failed(KvException why) {
            then.failed(why);
            ended.run();
        }
    }
}
