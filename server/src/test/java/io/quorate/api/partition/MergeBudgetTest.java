package io.quorate.api.partition;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.peer.TestPeers;

import org.junit.jupiter.api.Test;

final class MergeBudgetTest {

    private final MergeBudget budget =
            new MergeBudget(9, "merges", new GrpcErrors(TestPeers.directory()));

    private MergeBudget.Claim claim(int keyspace) {
        return budget.new Claim(new GroupId(keyspace));
    }

    @Test
    void oneKeyspaceLeavesAThirdToTheOthers() {
        claim(2).hold(4);
        claim(2).hold(2);
        assertFalse(claim(2).tryHold(1));
        claim(10).hold(3);
        var why = assertThrows(StatusRuntimeException.class, () -> claim(20).hold(1));
        assertTrue(why.getMessage().contains("merges"), why::toString);
    }

    @Test
    void aClaimThatCannotGrowKeepsWhatItHasUntilItShrinks() {
        MergeBudget.Claim growing = claim(2);
        growing.hold(5);
        assertFalse(growing.tryHold(7));
        assertFalse(claim(2).tryHold(2));
        growing.hold(0);
        assertTrue(claim(2).tryHold(6));
    }
}
