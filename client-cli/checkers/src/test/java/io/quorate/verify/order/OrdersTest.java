package io.quorate.verify.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.verify.Anomaly;
import io.quorate.verify.HistoryRecorder;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;
import io.quorate.verify.Verdict;

import org.junit.jupiter.api.Test;

import java.util.List;

final class OrdersTest {

    private final HistoryRecorder recorder = new HistoryRecorder();

    private void put(String key, String value, Outcome outcome) {
        recorder.completed(0, recorder.invoked(0, 0, new Invocation.Put(key, value)), outcome);
    }

    private static Outcome at(long revision) {
        return new Outcome.Ok(new Response.Stored(), revision);
    }

    private static List<String> names(Verdict verdict) {
        return assertInstanceOf(Verdict.Violated.class, verdict).anomalies().stream()
                .map(Anomaly::name)
                .toList();
    }

    @Test
    void onlyAcknowledgedWritesOfTheSamePipelineMustNotBeOvertaken() {
        put("a", "1", at(5));
        put("b", "2", at(2));
        put("a", "3", new Outcome.Unknown());
        put("a", "4", new Outcome.Fail());
        put("a", "5", at(7));
        assertEquals(new Verdict.Holds(3), PipelineOrder.check(recorder.history()));
        put("a", "6", at(6));
        assertEquals(List.of("overtaken write"), names(PipelineOrder.check(recorder.history())));
    }

    @Test
    void aGetSeesTheEarlierPutsOfItsPipeline() {
        put("a", "1", at(5));
        int get = recorder.invoked(0, 0, new Invocation.Get("a", Level.LINEARIZABLE));
        recorder.completed(0, get, new Outcome.Ok(new Response.Absent(), 4));
        assertEquals(List.of("overtaken write"), names(PipelineOrder.check(recorder.history())));
    }

    @Test
    void holdersWriteInTheOrderOfTheirFencesAndNotAfterTheirEnd() {
        put("k", FenceOrder.whileHeld(10, 1), at(13));
        put("k", FenceOrder.whileHeld(9, 1), at(11));
        put("k", FenceOrder.afterEnd(9), new Outcome.Fail());
        put("k", FenceOrder.afterEnd(8), new Outcome.Unknown());
        assertEquals(new Verdict.Holds(4), FenceOrder.check(recorder.history()));
        put("k", FenceOrder.whileHeld(9, 2), at(14));
        put("k", FenceOrder.afterEnd(10), at(16));
        assertEquals(
                List.of("two holders", "stale fence"), names(FenceOrder.check(recorder.history())));
    }
}
