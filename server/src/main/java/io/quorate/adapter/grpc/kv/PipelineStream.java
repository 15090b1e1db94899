package io.quorate.adapter.grpc.kv;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.memory.Bounding;
import io.quorate.adapter.grpc.memory.Metered;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Standing;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;

import java.util.ArrayDeque;
import java.util.Optional;

/**
 * One stream of batches. It passes the operations to the replica in the order sent. A read waits
 * until the writes before it are done, and a write until the reads before it are done, so each
 * takes effect in order. All operations that are done in one turn are answered together after
 * the turn. On the loop.
 */
final class PipelineStream implements StreamObserver<PipelineRequest> {

    /** How many operations a batch may hold. */
    static final int BATCH_OPERATIONS_MAX = 1_024;

    /** The stream is not read while this many operations are pending. */
    static final int UNANSWERED_OPERATIONS_MAX = 4_096;

    /** The stream is not read while this many bytes of requests are pending. */
    static final int UNANSWERED_BYTES_MAX = 4 << 20;

    /** Gets wait while the client has not read this many bytes of results. */
    private static final int RESULT_BYTES_MAX = 4 << 20;

    /** How many operations with large results may be in flight at once. */
    private static final int LARGE_MAX = 16;

    /** A response is sent as soon as it has this many bytes. */
    private static final int RESPONSE_BYTES = 1 << 20;

    private final Pipelines pipelines;
    private final ServerCallStreamObserver<PipelineResponse> call;

    /** The operations that have not begun, in the order sent. */
    private final ArrayDeque<PipelineStep> waiting = new ArrayDeque<>();

    /** The operations that have begun and are not answered, in the order sent. */
    private final ArrayDeque<PipelineStep> begun = new ArrayDeque<>();

    /**
     * The gets that have begun and can wait for memory, in the order sent. They read in this order,
     * so no result takes the memory that an earlier one needs before both can leave.
     */
    private final ArrayDeque<PipelineGet> held = new ArrayDeque<>();

    private long places;

    /** The position of the last operation that may be done. */
    private long lastPlace = Long.MAX_VALUE;

    private int reads;
    private int writes;
    private int large;
    private int unansweredBytes;
    private long resultBytes;
    private long sentBytes;
    private boolean isAsking;
    private boolean isResuming;
    private boolean isFlushDue;
    private boolean isWaitingForRoom;
    private boolean hasClientEnded;
    private boolean isOver;
    private Optional<StatusRuntimeException> end = Optional.empty();

    PipelineStream(Pipelines pipelines, ServerCallStreamObserver<PipelineResponse> call) {
        this.pipelines = pipelines;
        this.call = call;
    }

    Pipelines pipelines() {
        return pipelines;
    }

    /**
     * Begins to read the stream.
     *
     * @param received counts what the client sends
     */
    void begin(Metered received) {
        received.whenTooMuch(() -> endWith(pipelines.status(Bounding.TOO_MANY_REQUESTS)));
        call.disableAutoRequest();
        call.setOnReadyHandler(this::goOn);
        call.setOnCancelHandler(this::over);
        ask();
    }

    /** Ends a stream that never began. */
    void refuse(StatusRuntimeException why) {
        isOver = true;
        call.onError(why);
    }

    @Override
    public void onNext(PipelineRequest batch) {
        isAsking = false;
        if (isOver || end.isPresent()) return;
        int count = batch.getOperationsCount();
        if (count == 0 || count > BATCH_OPERATIONS_MAX) {
            endWith(
                    Failures.invalid(
                            "a batch holds 1 to "
                                    + BATCH_OPERATIONS_MAX
                                    + " operations, not "
                                    + count));
            return;
        }
        for (PipelineOperation operation : batch.getOperationsList()) {
            PipelineStep step = pipelines.step(this, operation);
            unanswered(step.requestBytes());
            waiting.add(step);
        }
        goOn();
    }

    /** The client is gone. gRPC also calls the handler for cancelled calls. */
    @Override
    public void onError(Throwable gone) {
        over();
    }

    @Override
    public void onCompleted() {
        hasClientEnded = true;
        flushLater();
    }

    /** Begins the operations that may begin, and continues to read if there is capacity. */
    private void goOn() {
        if (isOver) return;
        resume();
        while (end.isEmpty()
                && !waiting.isEmpty()
                && isNamed(waiting.peek())
                && mayBegin(waiting.peek())) {
            begin(waiting.poll());
        }
        ask();
    }

    /** Whether the keyspace of the next operation is known. If not, this starts its lookup. */
    private static boolean isNamed(PipelineStep next) {
        if (!(next instanceof PipelineNaming naming)) return true;
        naming.begin();
        return false;
    }

    /** Replaces the next operation, now that its keyspace was found or not. */
    void named(PipelineStep next) {
        if (isOver || end.isPresent()) return;
        waiting.poll();
        waiting.addFirst(next);
        goOn();
    }

    private boolean mayBegin(PipelineStep next) {
        boolean hasItsTurn =
                switch (next.effect()) {
                    case READS -> writes == 0;
                    case WRITES -> reads == 0;
                    case NONE -> true;
                };
        return hasItsTurn
                && (!next.mayAnswerMuch() || (large < LARGE_MAX && held.isEmpty() && hasRoom()));
    }

    private void begin(PipelineStep step) {
        count(step, 1);
        begun.add(step);
        if (step instanceof PipelineGet get && get.mayBeHeld()) held.add(get);
        step.takePlace(places++);
        step.begin();
    }

    private void count(PipelineStep step, int change) {
        switch (step.effect()) {
            case READS -> reads += change;
            case WRITES -> writes += change;
            case NONE -> {}
        }
        if (step.mayAnswerMuch()) large += change;
    }

    private void ask() {
        boolean hasRoomForMore =
                begun.size() + waiting.size() < UNANSWERED_OPERATIONS_MAX
                        && unansweredBytes < UNANSWERED_BYTES_MAX
                        && call.isReady();
        if (isAsking || isOver || end.isPresent() || hasClientEnded || !hasRoomForMore) return;
        isAsking = true;
        call.request(1);
    }

    /** Whether there is memory for another result. */
    private boolean hasRoom() {
        if (call.isReady()) sentBytes = 0;
        if (sentBytes + resultBytes >= RESULT_BYTES_MAX) return false;
        if (pipelines.memory().answers().hasRoom()) return true;
        waitForRoom();
        return false;
    }

    /** Waits because the responses of other calls use up the response budget. */
    private void waitForRoom() {
        if (isWaitingForRoom) return;
        isWaitingForRoom = true;
        pipelines
                .memory()
                .answers()
                .whenRoom(
                        () -> {
                            isWaitingForRoom = false;
                            goOn();
                        });
    }

    private void unanswered(int change) {
        unansweredBytes += change;
        pipelines.memory().requests().take(change);
    }

    private void results(long change) {
        resultBytes += change;
        pipelines.memory().answers().gathered(change);
    }

    /**
     * A get may read now. Gets that already wait come first, because a later read must not show an
     * older state.
     */
    void served(PipelineGet get, KeyValueMachine state, Standing standing) {
        if (isOver) return;
        if (!get.mayBeHeld()) {
            get.read(state, standing);
            return;
        }
        if (held.peek() == get) isResuming = false;
        while (mayFirstRead()) held.peek().read(state, standing);
    }

    private void resume() {
        if (!mayFirstRead()) return;
        isResuming = true;
        held.peek().resume();
    }

    private boolean mayFirstRead() {
        return !isResuming && !held.isEmpty() && held.peek().isServed() && hasRoom();
    }

    /** A step has its result. */
    void done(PipelineStep step) {
        if (isOver) {
            if (isKeptBehindTheEnd(step))
                pipelines.memory().requests().giveBack(step.requestBytes());
            return;
        }
        if (held.peek() == step) isResuming = false;
        while (!held.isEmpty() && held.peek().isDone()) held.poll();
        count(step, -1);
        results(step.result().getSerializedSize());
        flushLater();
    }

    /**
     * Begins no more operations, and ends the stream after the responses to those that have begun.
     */
    void endWith(StatusRuntimeException why) {
        if (end.isPresent()) return;
        end = Optional.of(why);
        waiting.clear();
        flushLater();
    }

    /**
     * Ends the stream after an operation that was not done, because all later operations have to
     * come after it. Later writes may be on their way to the log, and none of them may reach it.
     */
    void endBehind(PipelineStep last, StatusRuntimeException why) {
        lastPlace = Math.min(lastPlace, last.place());
        endWith(why);
    }

    /**
     * Whether a write that has begun may still reach the log. None does after the stream has ended.
     */
    boolean mayBeDone(PipelineStep write) {
        return !isOver && write.place() <= lastPlace;
    }

    private void flushLater() {
        if (isFlushDue || isOver) return;
        isFlushDue = true;
        pipelines.loop().execute(this::flush);
    }

    private void flush() {
        isFlushDue = false;
        if (isOver) return;
        var response = PipelineResponse.newBuilder();
        long bytes = 0;
        var answered = new Answered();
        while (!begun.isEmpty() && begun.peek().isDone()) {
            PipelineStep step = begun.poll();
            unanswered(-step.requestBytes());
            response.addResults(step.result());
            answered.add(step);
            bytes += step.result().getSerializedSize();
            if (bytes >= RESPONSE_BYTES) {
                send(response.build(), bytes);
                response.clear();
                bytes = 0;
            }
        }
        if (response.getResultsCount() > 0) send(response.build(), bytes);
        answered.tell(pipelines.calls());
        goOn();
        if (begun.isEmpty() && waiting.isEmpty()) endIfDue();
    }

    private void send(PipelineResponse response, long bytes) {
        if (call.isReady()) sentBytes = 0;
        results(-bytes);
        sentBytes += bytes;
        call.onNext(response);
    }

    private void endIfDue() {
        if (isOver) return;
        if (end.isPresent()) {
            call.onError(PipelineFailures.endingWith(end.get()));
            over();
        } else if (hasClientEnded) {
            call.onCompleted();
            over();
        }
    }

    private void over() {
        if (isOver) return;
        isOver = true;
        waiting.clear();
        held.clear();
        int kept =
                begun.stream()
                        .filter(step -> !step.isDone() && isKeptBehindTheEnd(step))
                        .mapToInt(PipelineStep::requestBytes)
                        .sum();
        unanswered(kept - unansweredBytes);
        results(-resultBytes);
        pipelines.ended(this);
    }

    /**
     * Whether a step that has begun takes memory until it is done, although no client waits for it.
     */
    private static boolean isKeptBehindTheEnd(PipelineStep step) {
        return step.effect() == PipelineStep.Effect.WRITES;
    }
}
