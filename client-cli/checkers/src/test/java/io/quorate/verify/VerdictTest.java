package io.quorate.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The verdict of several checkers is the worst of theirs, in whichever order they judge. */
final class VerdictTest {

    private static final Verdict HOLDS = new Verdict.Holds(1);
    private static final Verdict UNDECIDED = new Verdict.Undecided("too long");
    private static final Verdict VIOLATED =
            new Verdict.Violated(List.of(new Anomaly("stale read", "", List.of())));

    @Test
    void theWorstCounts() {
        assertEquals(new Verdict.Holds(2), HOLDS.and(HOLDS));
        assertEquals(UNDECIDED, HOLDS.and(UNDECIDED));
        assertEquals(UNDECIDED, UNDECIDED.and(HOLDS));
        assertEquals(VIOLATED, UNDECIDED.and(VIOLATED));
        assertEquals(VIOLATED, VIOLATED.and(UNDECIDED));
        assertEquals(VIOLATED, VIOLATED.and(HOLDS));
    }
}
