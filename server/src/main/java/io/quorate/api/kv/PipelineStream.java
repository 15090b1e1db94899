package io.quorate.api.kv;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.auth.Permit;
import io.quorate.call.CallListener.Kind;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.MemoryLimiter;
import io.quorate.call.memory.RequestBudget;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;

import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Serves one pipeline: a streaming RPC in which the client sends batches of operations. The
 * operations go to the replica in the order sent. So that they also take effect in that order, a
 * read waits for the writes before it, and a write waits for the reads before it.
 *
 * <p>All operations that finish in one event loop iteration are answered together. Runs on the
 * event loop.
 */
final class PipelineStream implements StreamObserver<PipelineRequest> {

    /** The server stops reading the stream while this many operations are pending. */
    static final int PENDING_OPERATIONS_MAX = 4_096;

    /** The server stops reading the stream while this many bytes of requests are pending. */
    static final int PENDING_BYTES_MAX = 4 << 20;

    /**
     * The lower limit that replaces {@link #PENDING_BYTES_MAX} once the node's memory for requests
     * is more than half full. Slowing down the pipelines early keeps other calls from failing for
     * lack of memory.
     */
    private static final int OVERLOADED_PENDING_BYTES_MAX = 8 << 10;

    /**
     * The limit on the bytes of results that the client has not read yet. At the limit, further
     * gets wait. The limit is small because a client can multiplex its pipelines to several
     * consensus groups over one gRPC stream. A large backlog in one pipeline would delay the
     * others.
     */
    private static final int RESULT_BYTES_MAX = 512 << 10;

    /** How many operations with large results may be in flight at once. */
    private static final int LARGE_MAX = 16;

    /**
     * How many bytes of transactions are validated in one event loop task. That is enough for about
     * 4,000 puts or deletes. The rest of a batch is validated in a later task, after the event loop
     * has handled network I/O.
     */
    static final int TXN_BYTES_PER_TASK = 32 << 10;

    /**
     * An operation that is not validated yet, and so has no {@link PipelineStep}.
     *
     * @param bytes how much the operation counts toward the node's memory limit for requests
     */
    private record Unchecked(PipelineOperation operation, int bytes) {}

    final Pipelines pipelines;
    final GroupContext group;
    final Permit permit = Permit.ofCall();
    private final CallMeter meter = CallMeter.ofCall();
    private final Context context = Context.current();
    private final ServerCallStreamObserver<PipelineResponse> call;

    /**
     * The operations of the latest batch that are not validated yet. A later task on the event loop
     * validates them.
     */
    private final ArrayDeque<Unchecked> unchecked = new ArrayDeque<>();

    /** The operations that have not begun, in the order sent. */
    private final ArrayDeque<PipelineStep> waiting = new ArrayDeque<>();

    /** The operations that have begun and are not answered, in the order sent. */
    private final ArrayDeque<PipelineStep> started = new ArrayDeque<>();

    /**
     * The started gets that may have to wait for memory for their results.
     *
     * <p>These gets read their keys in request order, to avoid a deadlock. Results are sent in
     * request order. If a later get read first, its result could take the memory that an earlier
     * get needs, and then neither result could be sent.
     */
    private final ArrayDeque<PipelineGet> held = new ArrayDeque<>();

    /** When the last batch was received. */
    private long batchNanos;

    private long nextIndex;

    /**
     * If the stream is ending because an operation failed, the index of that operation. Later
     * writes must not be appended to the log.
     */
    private long lastIndex = Long.MAX_VALUE;

    private int reads;
    private int writes;
    private int large;
    private int pendingBytes;
    private long resultBytes;
    private long sentBytes;
    private boolean isBatchRequested;
    private boolean isResuming;
    private boolean isFlushDue;
    private boolean isWaitingForCapacity;
    private boolean hasClientEnded;
    private boolean isClosed;
    private Optional<StatusRuntimeException> end = Optional.empty();

    PipelineStream(Pipelines pipelines, ServerCallStreamObserver<PipelineResponse> call) {
        this.pipelines = pipelines;
        this.group = pipelines.group;
        this.call = call;
    }

    void begin() {
        meter.onOverload(() -> endWith(group.failures().of(MemoryLimiter.TOO_MANY_REQUESTS)));
        call.disableAutoRequest();
        call.setOnReadyHandler(this::proceed);
        call.setOnCancelHandler(this::close);
        requestBatch();
    }

    /** Rejects a new stream with this error, before any of its requests is read. */
    void refuse(StatusRuntimeException why) {
        isClosed = true;
        call.onError(why);
    }

    @Override
    public void onNext(PipelineRequest batch) {
        isBatchRequested = false;
        if (isClosed || end.isPresent()) return;
        Optional<StatusRuntimeException> invalid = PipelineFailures.whyInvalid(batch);
        if (invalid.isPresent()) {
            endWith(invalid.get());
            return;
        }
        batchNanos = System.nanoTime();
        int left = batch.getOperationsCount();
        for (PipelineOperation operation : batch.getOperationsList()) {
            int bytes = operation.getSerializedSize() + CallMeter.OPERATION_BYTES;
            // Charge the parsed batch's memory to the last operation, so that the memory stays
            // counted until the whole batch is answered.
            if (--left == 0) bytes += meter.parsedBytes();
            addPendingBytes(bytes);
            unchecked.add(new Unchecked(operation, bytes));
        }
        checkSome();
    }

    private void checkSome() {
        for (int work = 0; work < TXN_BYTES_PER_TASK && !unchecked.isEmpty(); ) {
            Unchecked next = unchecked.poll();
            PipelineStep step = PipelineStep.of(this, next.bytes(), next.operation());
            step.arrivedNanos = batchNanos;
            addPendingBytes(step.requestBytes - next.bytes());
            waiting.add(step);
            if (next.operation().hasTxn()) work += next.operation().getSerializedSize();
        }
        if (!unchecked.isEmpty()) pipelines.afterSockets(context.wrap(this::checkSome));
        proceed();
    }

    /**
     * Called when the client has cancelled the call or disconnected. On a cancellation, gRPC also
     * runs the cancel handler, so {@code close} is called twice.
     */
    @Override
    public void onError(Throwable gone) {
        close();
    }

    @Override
    public void onCompleted() {
        hasClientEnded = true;
        flushLater();
    }

    /** Starts waiting operations that are ready; reads the client's next batch if there is room. */
    private void proceed() {
        if (isClosed) return;
        resume();
        while (end.isEmpty()
                && !waiting.isEmpty()
                && isResolved(waiting.peek())
                && mayBegin(waiting.peek())) {
            begin(waiting.poll());
        }
        requestBatch();
    }

    /**
     * Whether the keyspace of the next operation is known. If not, starts looking up the keyspace.
     */
    private static boolean isResolved(PipelineStep next) {
        if (!(next instanceof PipelineStep.Lookup lookup)) return true;
        lookup.begin();
        return false;
    }

    /**
     * Called when the next operation's keyspace has been looked up. During the lookup, a
     * placeholder stood at the head of the queue. This method replaces the placeholder with {@code
     * next}, which is either the operation or a step that reports why the operation was refused.
     */
    void resolved(PipelineStep next) {
        if (isClosed || end.isPresent()) return;
        PipelineStep lookup = waiting.remove();
        next.arrivedNanos = lookup.arrivedNanos;
        addPendingBytes(next.requestBytes - lookup.requestBytes);
        waiting.addFirst(next);
        proceed();
    }

    private boolean mayBegin(PipelineStep next) {
        if (next instanceof PipelineGet && writes > 0) return false;
        if (next instanceof PipelineWrite && reads > 0) return false;
        return !next.mayHaveLargeResult() || (large < LARGE_MAX && held.isEmpty() && hasCapacity());
    }

    private void begin(PipelineStep step) {
        count(step, 1);
        started.add(step);
        if (step instanceof PipelineGet get && get.mayBeHeld()) held.add(get);
        step.index = nextIndex++;
        step.begin();
    }

    private void count(PipelineStep step, int change) {
        if (step instanceof PipelineGet) reads += change;
        if (step instanceof PipelineWrite) writes += change;
        if (step.mayHaveLargeResult()) large += change;
    }

    private void requestBatch() {
        boolean canAcceptMore =
                unchecked.isEmpty()
                        && started.size() + waiting.size() < PENDING_OPERATIONS_MAX
                        && pendingBytes < pendingBytesMax()
                        && call.isReady();
        if (isBatchRequested || isClosed || end.isPresent() || hasClientEnded || !canAcceptMore)
            return;
        isBatchRequested = true;
        call.request(1);
    }

    private int pendingBytesMax() {
        RequestBudget budget = pipelines.memory.requests();
        return budget.held() <= budget.bytesMax() / 2
                ? PENDING_BYTES_MAX
                : OVERLOADED_PENDING_BYTES_MAX;
    }

    /** Whether there is memory for another result. */
    private boolean hasCapacity() {
        if (call.isReady()) sentBytes = 0;
        if (sentBytes + resultBytes >= RESULT_BYTES_MAX) return false;
        if (pipelines.responses.hasCapacity()) return true;
        waitForCapacity();
        return false;
    }

    /**
     * Pauses this stream until there is room again in the memory for unread responses, which the
     * stream shares with other calls.
     */
    private void waitForCapacity() {
        if (isWaitingForCapacity) return;
        isWaitingForCapacity = true;
        pipelines.responses.whenAvailable(this::capacityFreed);
    }

    private void capacityFreed() {
        isWaitingForCapacity = false;
        proceed();
    }

    private void addPendingBytes(int change) {
        pendingBytes += change;
        pipelines.memory.requests().acquire(change);
    }

    private void addResultBytes(long change) {
        resultBytes += change;
        pipelines.responses.pending(change);
    }

    /**
     * Called once the replica is fresh enough for this get's consistency level. Reads the key now,
     * or postpones the read.
     *
     * <p>A bounded-staleness get, or a get at a past revision, is never postponed. Any other get
     * waits until there is memory for its result. Postponed gets run in request order, so that a
     * later get never sees older data than an earlier get.
     */
    void served(PipelineGet get, KeyValueMachine state, ReplicaPosition position) {
        if (isClosed) return;
        if (!get.mayBeHeld()) {
            get.read(state, position);
            return;
        }
        if (held.peek() == get) isResuming = false;
        while (mayFirstRead()) held.peek().read(state, position);
    }

    private void resume() {
        if (!mayFirstRead()) return;
        isResuming = true;
        held.peek().resume();
    }

    private boolean mayFirstRead() {
        return !isResuming && !held.isEmpty() && held.peek().isServed() && hasCapacity();
    }

    void done(PipelineStep step) {
        if (isClosed) {
            if (step instanceof PipelineWrite)
                pipelines.memory.requests().release(step.requestBytes);
            return;
        }
        if (held.peek() == step) isResuming = false;
        while (!held.isEmpty() && held.peek().isDone()) held.poll();
        count(step, -1);
        addResultBytes(step.result().getSerializedSize());
        flushLater();
    }

    /**
     * Starts no more operations, and ends the stream with this error once all started operations
     * are answered.
     */
    void endWith(StatusRuntimeException why) {
        if (end.isPresent()) return;
        end = Optional.of(why);
        waiting.clear();
        unchecked.clear();
        flushLater();
    }

    /**
     * Ends the stream because the operation {@code last} failed. Also cancels the later writes that
     * were passed to the replica but have not reached the log yet. The client will retry {@code
     * last}, and those writes must not take effect before that retry.
     */
    void endAfter(PipelineStep last, StatusRuntimeException why) {
        lastIndex = Math.min(lastIndex, last.index);
        endWith(why);
    }

    /**
     * Whether a started write may still be appended to the log. False if the stream is closed, or
     * if the stream is ending because an earlier operation failed.
     */
    boolean mayBeDone(PipelineStep write) {
        return !isClosed && write.index <= lastIndex;
    }

    private void flushLater() {
        if (isFlushDue || isClosed) return;
        isFlushDue = true;
        pipelines.loop.execute(this::flush);
    }

    private void flush() {
        isFlushDue = false;
        if (isClosed) return;
        var responder = new PipelineResponder(this::send);
        while (!started.isEmpty() && started.peek().isDone()) {
            PipelineStep step = started.poll();
            addPendingBytes(-step.requestBytes);
            if (step instanceof PipelineGet) responder.count(Kind.READ, step.arrivedNanos);
            if (step instanceof PipelineWrite) responder.count(Kind.WRITE, step.arrivedNanos);
            responder.add(step.result());
        }
        responder.finish(group.writes().calls());
        proceed();
        if (started.isEmpty() && waiting.isEmpty() && unchecked.isEmpty()) endIfDue();
    }

    private void send(PipelineResponse response, long bytes) {
        if (call.isReady()) sentBytes = 0;
        addResultBytes(-bytes);
        sentBytes += bytes;
        call.onNext(response);
    }

    private void endIfDue() {
        if (isClosed) return;
        if (end.isPresent()) {
            call.onError(PipelineFailures.endingWith(end.get()));
            close();
        } else if (hasClientEnded) {
            call.onCompleted();
            close();
        }
    }

    private void close() {
        if (isClosed) return;
        isClosed = true;
        unchecked.clear();
        waiting.clear();
        held.clear();
        // Unfinished writes still count toward the node's memory limit for requests, because the
        // replica still holds those writes in memory.
        int kept =
                started.stream()
                        .filter(step -> !step.isDone() && step instanceof PipelineWrite)
                        .mapToInt(step -> step.requestBytes)
                        .sum();
        addPendingBytes(kept - pendingBytes);
        addResultBytes(-resultBytes);
        pipelines.ended(this);
    }
}
