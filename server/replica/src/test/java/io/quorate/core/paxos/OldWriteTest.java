package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.n;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Proposal;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Poll;

import org.junit.jupiter.api.Test;

import java.util.List;

/** What becomes of a write whose leader has stepped down. */
class OldWriteTest {

    private static final Bytes OLD = Bytes.utf8("old");

    @Test
    void itDoesNotReturnAfterTheWritesOfALaterLeader() {
        var house = new PaxosCluster(3, 3);
        PaxosFixture n1 = house.at(1);
        house.cutOff(1, 2, 3);
        n1.offer(5);
        house.until(() -> !n1.leads());

        // n1 is elected again, and opens far above all slots that the others know.
        house.loss =
                (from, _, message) ->
                        message instanceof Accept
                                || (message instanceof Poll && !from.equals(n(1)));
        house.until(n1::leads);
        n1.takes(new Input.Propose(List.of(new Proposal(99, OLD))));

        house.cutOff(1);
        house.until(() -> !n1.leads() && house.leader().isPresent());
        assertTrue(house.writes(house.leader().orElseThrow()));

        house.cutOff(3);
        house.members.values().forEach(PaxosFixture::restart);
        house.until(() -> house.leader().isPresent());
        assertTrue(house.writes(house.leader().orElseThrow()));
        assertEquals(
                List.of(),
                n1.applied.stream().filter(entry -> entry.payload().equals(OLD)).toList());
    }
}
