package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Which replica is sent a write, and what the writer hears if none takes it. */
class ForwardingTest extends ScriptedRingFixture {

    private final List<RingReply> replies = new ArrayList<>();

    /** Returns the probes that the outsider sends first. */
    private List<RingMessage.Fetch> beginWrite() {
        List<RingMessage.Fetch> probes = capture(RingMessage.Fetch.class);
        outsider.call(write(1, CART, "milk", BLIND), replies::add);
        time.advance(5);
        return probes;
    }

    private static RingMessage fetched(long id) {
        return new RingMessage.Fetched(id, page(MILK), DotSet.NONE);
    }

    private String whyRefused() {
        cluster.heal();
        time.advance(10);
        return assertInstanceOf(RingReply.Refused.class, tryPut(a, 1, "milk")).why();
    }

    @Test
    void aReplicaThatHasJustDoneAWriteIsNotProbed() {
        cluster.heal();
        put(outsider, 1, "tea");
        assertEquals(List.of(), beginWrite());
    }

    @Test
    void anUnknownOutcomeEarnsAReplicaNoTrust() {
        long probe = beginWrite().getFirst().id();
        long write =
                responds(RingMessage.Coordinate.class, a, outsider, fetched(probe)).getFirst().id();
        time.advance(200);
        deliver(
                a,
                outsider,
                new RingMessage.Coordinated(
                        write, new RingReply.Unknown("late", Optional.empty())));
        assertEquals(1, beginWrite().size());
    }

    @Test
    void aReplicaThatHasDeclinedHasNoMoreSay() {
        List<RingMessage.Fetch> probes = beginWrite();
        deliver(a, outsider, new RingMessage.Declined(probes.getFirst().id()));
        long second = probes.getLast().id();
        deliver(a, outsider, new RingMessage.Declined(second));
        assertEquals(
                List.of(), responds(RingMessage.Coordinate.class, a, outsider, fetched(second)));
        assertEquals(
                1, responds(RingMessage.Coordinate.class, b, outsider, fetched(second)).size());
    }

    @Test
    void aWriteWhoseTimeEndsDuringAPauseIsNotForwarded() {
        long probe = beginWrite().getFirst().id();
        List<RingMessage.Coordinate> forwarded = capture(RingMessage.Coordinate.class);
        outsider.isPaused = true;
        deliver(a, outsider, fetched(probe));
        time.advance(2_000);
        outsider.isPaused = false;
        await(() -> !replies.isEmpty());
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, replies.getFirst());
        assertEquals(List.of(), forwarded);
    }

    @Test
    void theRefusalSaysSoIfNoReplicaServes() {
        cluster.replicas().forEach(replica -> replica.post(new ReplicaInput.Drain()));
        assertEquals("no replica within reach serves this keyspace yet", whyRefused());
    }

    @Test
    void theRefusalNamesAHungDiskThatIsMetLater() {
        a.post(new ReplicaInput.Drain());
        b.post(new ReplicaInput.DiskStall(true));
        c.post(new ReplicaInput.Drain());
        assertEquals("the replica's disk hangs", whyRefused());
    }
}
