package io.quorate.verify.causal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.verify.Verdict;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Histories of three replicas. Each step has its kind, key, session, replicas, and values. */
final class CausalCheckTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    PUT k 0 2 a; PUT k 0 2 b; GET k 0 2 a b; PUT k 0 2 c a b; GET k 0 2 c | []
                    PUT k 0 1 a; GET k 0 2; GET k 0 1 a; GET k 0 1                        | []
                    PUT k 1 0 a; GET k 1 3; GET k 1 3 a                                   | []
                    PUT k 0 3 a; DELETE k 0 0 a; GET k 0 1                                | []
                    PUT x 1 1 a; PUT y 1 1 b; GET x 2 1; GET y 2 1 b                      | []
                    PUT x 1 1 a; PUT y 1 1 b; GET y 0 1 b; GET x 0 1                      | []
                    GET k 0 1 a; PUT k 0 1 a                                              | [exact siblings]
                    PUT k 0 1 a; PUT k 0 1 b a; PUT k 0 1 c b; GET k 0 1 a c              | [exact siblings]
                    PUT k 0 2 a; PUT k 0 2 b; GET k 0 2 b                                 | [quorums meet]
                    PUT k 0 2 a; DELETE k 0 1 a; GET k 0 3 a                              | [quorums meet]
                    PUT k 0 2 a; GET k 0 2; DELETE k 0 2 a                                | [quorums meet]
                    PUT k 0 1 a; GET k 0 2 a; GET k 0 2                                   | [reads stay]
                    PUT k 1 1 a; GET k 1 1                                                | [read your writes]
                    PUT k 0 1 a; PUT k 0 1 b a; GET k 1 1 b; GET k 1 1 a                  | [monotonic reads]
                    PUT x 1 1 a; PUT y 1 1 b; GET y 2 1 b; GET x 2 1                      | [monotonic writes]
                    PUT x 0 1 a; GET x 1 1 a; PUT y 1 1 b; GET y 2 1 b; GET x 2 1         | [writes follow reads]
                    """)
    void exactlyThesePromisesAreBroken(String steps, String broken) {
        List<Access> history = new ArrayList<>();
        for (String step : steps.split("; ", -1)) history.add(access(step, 2L * history.size()));
        Map<Promise, Verdict> verdicts = CausalCheck.of(history, 3);
        verdicts.values().removeIf(Verdict::holds);
        assertEquals(broken, verdicts.keySet().toString());
    }

    private static Access access(String step, long nanos) {
        var words = new ArrayList<>(List.of(step.split(" ")));
        Access.Kind kind = Access.Kind.valueOf(words.removeFirst());
        String key = words.removeFirst();
        int session = Integer.parseInt(words.removeFirst());
        int replicas = Integer.parseInt(words.removeFirst());
        String value = kind == Access.Kind.PUT ? words.removeFirst() : "";
        return new Access(kind, key, session, replicas, nanos, nanos + 1, value, words);
    }
}
