package io.quorate.verify.revision;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.verify.HistoryText;
import io.quorate.verify.Verdict;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.BufferedReader;
import java.io.StringReader;

/** Weak reads of a key with a conditional put of unknown outcome, which no search looks at. */
class DoubtfulKeyTest {

    private static Verdict check(String events) {
        var text = new StringReader("quorate-history 1\n" + events);
        return RevisionOrder.check(HistoryText.read(new BufferedReader(text)));
    }

    @ParameterizedTest
    @CsvSource({
        "get k eventual, 2 found zzz 2",
        "get k session, 3 found zzz 3",
        "range a z eventual, 3 pairs 1 k zzz 3",
        "get k eventual, 2 found old 1",
        "get k eventual, 2 found b 0",
        "get k eventual, 3 absent"
    })
    void whatNoWriteCanHaveLeftIsNotExcused(String read, String response) {
        String writes =
                """
                i 0 1 0 0 1 put k old
                e 0 2 ok 1 stored
                i 1 1 0 0 3 put k a
                e 1 4 ok 2 stored
                i 2 1 0 0 5 put-if k value a b
                e 2 6 unknown
                """;
        Verdict verdict = check(writes + "i 3 2 0 0 7 " + read + "\ne 3 8 ok " + response + "\n");
        var violated = assertInstanceOf(Verdict.Violated.class, verdict);
        assertEquals("unexplained reply", violated.anomalies().getFirst().name());
    }

    /** The replay spends the delete on the refusal, which the conditional put explains as well. */
    @Test
    void whatAnotherOrderOfUnknownWritesLeavesIsExcused() {
        String events =
                """
                i 0 1 0 0 1 put k a
                e 0 2 ok 1 stored
                i 1 2 0 0 3 delete k
                i 2 3 0 0 4 put-if k value a b
                i 3 1 0 0 5 put-if k value a c
                e 3 6 ok 2 not-stored
                i 4 1 0 0 7 put k d
                e 4 8 ok 3 stored
                i 5 1 0 0 9 get k eventual
                e 5 10 ok 4 absent
                """;
        assertEquals(new Verdict.Holds(6), check(events));
    }
}
