package io.quorate.cli.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.verify.History;
import io.quorate.verify.HistoryText;
import io.quorate.verify.SimulatedStore;
import io.quorate.verify.SimulatedStore.Shape;
import io.quorate.verify.SimulatedStore.Use;
import io.quorate.verify.Verdict;
import io.quorate.verify.linearizability.Linearizability;

import org.junit.jupiter.api.Test;

import java.io.BufferedReader;
import java.io.StringReader;

/** What the revisions add to a search that reaches its limit. */
final class FindingTest {

    private static final long STEPS_MAX = 3_000;
    private static final History CROWDED =
            SimulatedStore.history(1, new Shape(Use.CAS_REGISTER, 20, 1, 300, 0, 0.2, 0.1));

    private static Verdict linearizability(History history) {
        return Finding.of(history, Model.LINEARIZABLE, STEPS_MAX).getFirst().verdict();
    }

    @Test
    void rightRevisionsDecideIt() {
        assertInstanceOf(Verdict.Undecided.class, Linearizability.check(CROWDED, STEPS_MAX));
        assertEquals(new Verdict.Holds(300), linearizability(CROWDED));
    }

    @Test
    void revisionsThatContradictRealTimeProveNothing() {
        var text = new StringBuilder();
        HistoryText.write(CROWDED, text);
        text.append("i 1000 1000 0 0 1 get other linearizable\ne 1000 2 ok 0 absent\n");
        History stale = HistoryText.read(new BufferedReader(new StringReader(text.toString())));
        assertInstanceOf(Verdict.Undecided.class, linearizability(stale));
    }
}
