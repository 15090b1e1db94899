package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.n;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Proposal;
import io.quorate.core.paxos.message.PaxosMessage.Values;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayDeque;
import java.util.List;

/** n3 is behind one link for all its peers, which carries its messages in order, and slowly. */
class SlowLinkTest {

    private static final int VALUE_BYTES = 25_000;

    private final PaxosCluster house = new PaxosCluster(3, 3);
    private final ArrayDeque<Input.Received> queue = new ArrayDeque<>();
    private long carried;
    private long credit;
    private long request = 100;

    private void slowDown() {
        house.loss =
                (from, to, message) ->
                        to.equals(n(3)) && queue.add(new Input.Received(from, message));
    }

    private void offer() {
        house.at(1)
                .takes(
                        new Input.Propose(
                                List.of(
                                        new Proposal(
                                                ++request, Bytes.wrap(new byte[VALUE_BYTES])))));
    }

    private void pass(int bytesAMillisecond) {
        house.pass(1);
        credit = queue.isEmpty() ? 0 : credit + bytesAMillisecond;
        while (!queue.isEmpty() && queue.peek().message().bytes() <= credit) {
            credit -= queue.peek().message().bytes();
            carried += queue.peek().message().bytes();
            house.at(3).inbox.add(queue.remove());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 1_000, 10_000})
    void aMemberThatCatchesUpGetsWhatItMissedAboutOnce(int bytesAMillisecond) {
        house.cutOff(3);
        for (int i = 0; i < 300; i++) {
            offer();
            house.pass(2);
        }
        long missed = 300L * VALUE_BYTES;
        slowDown();

        long millisMax = 1_000 + missed * 3 / 2 / bytesAMillisecond;
        for (int i = 0; i < millisMax; i++) pass(bytesAMillisecond);

        assertEquals(house.at(1).learned(), house.at(3).learned());
        assertTrue(carried < missed * 3 / 2, carried + " bytes for " + missed);
    }

    @Test
    void aValueThatIsStillOnItsWayIsNotSentAgain() {
        house.loss =
                (from, to, message) ->
                        from.equals(n(2))
                                || (to.equals(n(3))
                                        && queue.add(new Input.Received(from, message)));
        long before = house.at(1).learned();
        offer();
        for (int i = 0; i < 700; i++) pass(110);

        assertEquals(before + 1, house.at(1).learned());
        assertTrue(carried < 2 * VALUE_BYTES, carried + " bytes");
    }

    /** Each ballot sends the value again, so without a longer wait none would ever choose it. */
    @ParameterizedTest
    @ValueSource(ints = {20, 60})
    void aValueIsChosenAlthoughItTakesLongerThanCheckQuorumAllows(int bytesAMillisecond) {
        house.loss =
                (from, to, message) ->
                        from.equals(n(2))
                                || to.equals(n(2))
                                || (to.equals(n(3))
                                        && queue.add(new Input.Received(from, message)));
        long before = house.at(1).learned();
        offer();
        for (int i = 0; i < 20_000 && house.at(1).learned() == before; i++) pass(bytesAMillisecond);

        assertTrue(house.at(1).learned() > before);
    }

    @Test
    void aLostChunkIsRequestedAgain() {
        house.cutOff(3);
        assertTrue(house.writes(house.at(1)));
        house.loss = (_, _, message) -> message instanceof Values;
        house.pass(200);
        assertTrue(house.at(3).learned() < house.at(1).learned());

        house.cutOff();
        assertTrue(house.until(() -> house.at(3).learned() == house.at(1).learned()) < 500);
    }
}
