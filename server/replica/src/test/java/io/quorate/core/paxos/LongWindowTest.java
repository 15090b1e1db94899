package io.quorate.core.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.Entry;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;

import org.junit.jupiter.api.Test;

/** A group whose window is full when the power fails. */
class LongWindowTest {

    @Test
    void aHundredThousandOpenSlotsCostPhase1AFewBytes() {
        var house = new PaxosCluster(3, 3);
        house.loss = (_, _, message) -> message instanceof Accepted;
        house.at(1).offer(100_000);
        house.pass(5);
        house.members.values().forEach(PaxosFixture::restart);
        house.cutOff();
        house.bytes = 0;
        house.until(() -> house.leader().isPresent());
        assertTrue(house.bytes < 2_000, house.bytes + " bytes");
        house.pass(20);
        for (PaxosFixture each : house.members.values())
            assertEquals(
                    100_000,
                    each.applied.stream().filter(it -> it.kind() == Entry.Kind.COMMAND).count());
    }
}
