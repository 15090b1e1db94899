package io.quorate.client.internal.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.Failures;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.client.internal.call.ResponseHandler;
import io.quorate.v1.ResponseHeader;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

class PipelineOrderTest {

    private static final long TIMEOUT_NANOS = TimeUnit.HOURS.toNanos(1);

    private final List<String> events = new ArrayList<>();
    private final PipelineOrder order = new PipelineOrder();

    /** An operation that has not found its group yet. */
    private PipelineOrder.Operation<ResponseHeader> enqueue(int turn, long timeoutNanos) {
        ResponseHandler<ResponseHeader> caller =
                ResponseHandler.of(
                        header -> header,
                        header -> {},
                        why -> events.add(turn + " " + why.reason()));
        var operation = order.new Operation<>(caller, timeoutNanos);
        operation.enqueue(turn);
        return operation;
    }

    private LoopTask route(
            PipelineOrder.Operation<?> operation, int turn, int group, long deadline) {
        LoopTask step = operation.sendTo(group, deadline, later -> events.add(turn + " sent"));
        step.run();
        return step;
    }

    private PipelineOrder.Operation<?> begin(int turn, int group) {
        var operation = enqueue(turn, TIMEOUT_NANOS);
        route(operation, turn, group, System.nanoTime() + TIMEOUT_NANOS);
        return operation;
    }

    @Test
    void anOperationWaitsForAllEarlierOnesInOtherGroups() {
        var first = begin(1, 2);
        var second = begin(2, 2);
        var third = begin(3, 3);
        begin(4, 2);
        first.succeeded();
        assertEquals(List.of("1 sent", "2 sent"), events);
        second.failed(Failures.notDone(Reason.INVALID, ""));
        assertEquals(List.of("1 sent", "2 sent", "2 INVALID", "3 sent"), events);
        third.succeeded();
        assertEquals(List.of("1 sent", "2 sent", "2 INVALID", "3 sent", "4 sent"), events);
    }

    @Test
    void anOperationThatLooksForANewGroupKeepsItsPlace() {
        var first = begin(1, 2);
        begin(2, 3);
        first.enqueue(1);
        assertEquals(List.of("1 sent"), events);
        route(first, 1, 4, System.nanoTime() + TIMEOUT_NANOS);
        first.succeeded();
        assertEquals(List.of("1 sent", "1 sent", "2 sent"), events);
    }

    @Test
    void aCancelledOperationIsNotSentAndHoldsNothingBack() {
        begin(1, 2);
        LoopTask second = route(enqueue(2, TIMEOUT_NANOS), 2, 3, System.nanoTime());
        begin(3, 2);
        second.cancel();
        assertEquals(List.of("1 sent", "2 CANCELLED", "3 sent"), events);
    }

    @Test
    void theTimeoutOfAWaitingOperationCountsFromTheLastAnswer() {
        var first = begin(1, 2);
        route(enqueue(2, TIMEOUT_NANOS), 2, 3, System.nanoTime());
        first.succeeded();
        assertEquals(List.of("1 sent", "2 sent"), events);
    }

    @Test
    void operationsBehindASilentGroupFailWithoutBeingSent() {
        var first = begin(1, 2);
        route(enqueue(2, 0), 2, 3, System.nanoTime());
        first.failed(Failures.notDone(Reason.DEADLINE_PASSED, ""));
        assertEquals(List.of("1 sent", "1 DEADLINE_PASSED", "2 DEADLINE_PASSED"), events);
    }
}
