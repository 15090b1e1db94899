package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.causal.Dots;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.replica.Arrival;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Which replica is sent a write, and what the writer hears if none takes it. */
class ForwardingTest extends ScriptedScene {

    private final List<Reply> replies = new ArrayList<>();

    /** Returns the probes that the outsider sends first. */
    private List<Message.Fetch> beginWrite() {
        List<Message.Fetch> probes = overhear(Message.Fetch.class);
        outsider.call(write(1, CART, "milk", BLIND), replies::add);
        time.pass(5);
        return probes;
    }

    private static Message fetched(long id) {
        return new Message.Fetched(id, page(MILK), Dots.NONE);
    }

    private String whyRefused() {
        cluster.heal();
        time.pass(10);
        return assertInstanceOf(Reply.Refused.class, tryPut(a, 1, "milk")).why();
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
        long write = answers(Message.Coordinate.class, a, outsider, fetched(probe)).getFirst().id();
        time.pass(200);
        deliver(
                a,
                outsider,
                new Message.Coordinated(write, new Reply.Unknown("late", Optional.empty())));
        assertEquals(1, beginWrite().size());
    }

    @Test
    void aReplicaThatHasDeclinedHasNoMoreSay() {
        List<Message.Fetch> probes = beginWrite();
        deliver(a, outsider, new Message.Declined(probes.getFirst().id()));
        long second = probes.getLast().id();
        deliver(a, outsider, new Message.Declined(second));
        assertEquals(List.of(), answers(Message.Coordinate.class, a, outsider, fetched(second)));
        assertEquals(1, answers(Message.Coordinate.class, b, outsider, fetched(second)).size());
    }

    @Test
    void aWriteWhoseTimeEndsDuringAPauseIsNotForwarded() {
        long probe = beginWrite().getFirst().id();
        List<Message.Coordinate> forwarded = overhear(Message.Coordinate.class);
        outsider.isPaused = true;
        deliver(a, outsider, fetched(probe));
        time.pass(2_000);
        outsider.isPaused = false;
        await(() -> !replies.isEmpty());
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, replies.getFirst());
        assertEquals(List.of(), forwarded);
    }

    @Test
    void theRefusalSaysSoIfNoReplicaServes() {
        cluster.replicas().forEach(replica -> replica.post(new Arrival.Drain()));
        assertEquals("no replica within reach serves this keyspace yet", whyRefused());
    }

    @Test
    void theRefusalNamesAHungDiskThatIsMetLater() {
        a.post(new Arrival.Drain());
        b.post(new Arrival.DiskStall(true));
        c.post(new Arrival.Drain());
        assertEquals("the replica's disk hangs", whyRefused());
    }
}
