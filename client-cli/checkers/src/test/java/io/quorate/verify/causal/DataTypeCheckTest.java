package io.quorate.verify.causal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.verify.Verdict;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

final class DataTypeCheckTest {

    private final List<Access> history = new ArrayList<>();

    /** Each operation ends before the next begins. */
    private void add(Access.Kind kind, int replicas, String value, String... shown) {
        long now = 10L * history.size();
        history.add(new Access(kind, "k", 0, replicas, now, now + 5, value, List.of(shown)));
    }

    private boolean mayShow(boolean isCounter, int replicas, String... shown) {
        add(Access.Kind.GET, replicas, "", shown);
        Verdict verdict =
                isCounter ? DataTypeCheck.ofCounters(history, 3) : DataTypeCheck.ofSets(history, 3);
        history.removeLast();
        return verdict.holds();
    }

    @Test
    void anIncrementCountsOnceOrIfItIsUnknownNever() {
        add(Access.Kind.PUT, 2, "1");
        add(Access.Kind.PUT, 0, "4");
        assertEquals(
                List.of("1", "5"),
                Stream.of("0", "1", "2", "4", "5", "9", "17", "-1", "x")
                        .filter(sum -> mayShow(true, 2, sum))
                        .toList());
        assertTrue(mayShow(true, 1));
    }

    @Test
    void onlyAConcurrentIncrementKeepsADeletedOne() {
        add(Access.Kind.PUT, 2, "1");
        add(Access.Kind.DELETE, 2, "");
        add(Access.Kind.PUT, 2, "4");
        assertTrue(mayShow(true, 2, "4"));
        assertFalse(mayShow(true, 2, "5"));
        add(Access.Kind.PUT, 1, "16");
        assertTrue(mayShow(true, 3, "21"));
    }

    @Test
    void anElementStaysUntilARemovalHasSeenIt() {
        add(Access.Kind.PUT, 2, "x");
        add(Access.Kind.PUT, 2, "y");
        add(Access.Kind.DELETE, 2, "x");
        assertTrue(mayShow(false, 2, "y"));
        assertTrue(mayShow(false, 1, "x", "y"));
        assertFalse(mayShow(false, 2, "x", "y"));
        assertFalse(mayShow(false, 2));
        assertFalse(mayShow(false, 2, "y", "y"));
        assertFalse(mayShow(false, 2, "y", "z"));
    }
}
