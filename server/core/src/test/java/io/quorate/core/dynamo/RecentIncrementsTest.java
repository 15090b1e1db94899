package io.quorate.core.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.math.BigInteger;
import java.util.Optional;

/** What a delete leaves of a counter whose first increments no longer fit into the history. */
final class RecentIncrementsTest {

    /** The history has room for two increments of this key. */
    private static final Bytes KEY = Bytes.wrap(new byte[100 << 10]);

    private static final Dot FIRST = Dot.first(0, 1);
    private static final Dot SECOND = FIRST.next();
    private static final Dot THIRD = SECOND.next();
    private static final Dot FOURTH = THIRD.next();

    private final RecentIncrements history = new RecentIncrements();

    @BeforeEach
    void increment() {
        history.add(KEY, FIRST, 1, DotSet.NONE);
        history.add(KEY, SECOND, 20, DotSet.of(FIRST));
        history.add(KEY, THIRD, 300, DotSet.of(SECOND));
        history.add(KEY, FOURTH, 4_000, DotSet.of(THIRD));
    }

    @Test
    void aDeleteThatSawAllForgottenIncrementsLeavesTheLaterOnes() {
        assertEquals(Optional.of(BigInteger.valueOf(4_300)), sumUnseenAfter(SECOND));
        assertEquals(Optional.of(BigInteger.valueOf(4_000)), sumUnseenAfter(THIRD));
    }

    @Test
    void aDeleteThatMissedAForgottenIncrementCannotSplitTheSubtotal() {
        assertEquals(Optional.empty(), history.unseenBy(KEY, FOURTH, DotSet.of(FIRST)));
    }

    private Optional<BigInteger> sumUnseenAfter(Dot lastSeen) {
        return history.unseenBy(KEY, FOURTH, DotSet.of(lastSeen).gapless()).orElseThrow().sum();
    }
}
