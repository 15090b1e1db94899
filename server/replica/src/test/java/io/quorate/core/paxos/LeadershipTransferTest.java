package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.n;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Input;
import io.quorate.core.paxos.message.PaxosMessage.Refused;

import org.junit.jupiter.api.Test;

import java.util.Optional;

/** Leaders with corrupt states must not pass the leadership among themselves for ever. */
class LeadershipTransferTest {

    private final PaxosCluster house = new PaxosCluster(5, 5);

    @Test
    void aLeaderWithoutResponsesYetFindsATransfereeThatKeepsUp() {
        house.cutOff(3);
        assertTrue(house.writes(house.at(1)));
        house.at(1).takes(new Input.TransferLeadership(1, Optional.of(n(2))));
        house.until(house.at(2)::leads);
        house.at(2).takes(new Input.TransferLeadership(2, Optional.empty()));
        house.pass(100);
        assertEquals(n(4), house.leader().orElseThrow().id);
    }

    @Test
    void theNextInOrderStaysTheTransfereeIfItOnlyRespondsLater() {
        house.at(1).takes(new Input.TransferLeadership(1, Optional.of(n(2))));
        house.loss = (from, _, _) -> from.equals(n(3));
        house.until(house.at(2)::leads);
        house.at(2).takes(new Input.TransferLeadership(2, Optional.empty()));
        house.pass(10);
        house.loss = (_, _, _) -> false;
        house.pass(100);
        assertEquals(n(3), house.leader().orElseThrow().id);
    }

    /** In seed 11312, the first transferee could reach nobody else. */
    @Test
    void aLeaderThatGetsTheLeadershipBackChoosesAnotherTransferee() {
        for (int transferee = 2; transferee <= 3; transferee++) {
            house.pass(100);
            house.at(1).takes(new Input.TransferLeadership(1, Optional.empty()));
            house.pass(100);
            assertEquals(n(transferee), house.leader().orElseThrow().id);
            house.at(transferee).takes(new Input.TransferLeadership(2, Optional.of(n(1))));
            house.until(house.at(1)::leads);
        }
    }

    @Test
    void aLeaderDoesNotOutbidTheTransfereeAfterTakeOver() {
        house.at(1).effects.clear();
        house.at(1).takes(new Input.TransferLeadership(1, Optional.of(n(2))));
        house.loss =
                (from, to, message) ->
                        to.equals(n(1)) && !(from.equals(n(2)) && message instanceof Refused);
        house.pass(100);
        assertTrue(
                house.at(1).effectsOf(Effect.Note.class).stream()
                        .noneMatch(note -> note.event() instanceof Event.CampaignBegan));
        assertEquals(n(2), house.leader().orElseThrow().id);
    }
}
