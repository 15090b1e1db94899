package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dots;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Letter;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.replica.Arrival;

import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Nothing that a peer sends may end a process, or keep it from starting again. */
class BadLettersTest extends RingScene {

    @Test
    void changedLettersOfEveryKindAreDroppedOrTaken() {
        List<Message> samples = samples();
        assertEquals(LetterCodec.Kind.values().length, samples.size());
        int taken = 0;
        for (int round = 0; round < 4_000; round++) {
            RingNode to = time.any(cluster.nodes);
            var letter = new Letter(to.status().ring().edition(), time.any(samples));
            byte[] bytes = LetterCodec.encode(letter).toArray();
            assertEquals(
                    Optional.empty(),
                    LetterCodec.decode(Bytes.wrap(bytes, 0, time.random.nextInt(bytes.length))));
            bytes[time.random.nextInt(bytes.length)] = (byte) time.random.nextInt();
            Optional<Letter> changed = LetterCodec.decode(Bytes.wrap(bytes));
            if (changed.isEmpty()) continue;
            taken++;
            to.post(new Arrival.FromPeer(time.any(cluster.nodes).id, changed.get()));
            time.pass(3);
        }
        cluster.nodes.forEach(RingNode::restart);
        time.pass(3_000);
        assertTrue(taken > 1_000);
    }

    /** The largest message of each kind from a story that needs them all. */
    private List<Message> samples() {
        begin(4, RingLimits.defaults());
        List<Message> heard = overhear(Message.class);
        cluster.cutOff(c);
        tryPut(cluster.nodes.getLast(), 3, "milk");
        assertAllComeTo("milk");
        lose(Message.Walked.class);
        cluster.replace(c);
        time.pass(1_000);
        tryGet(a, 3);
        assertAllComeTo("milk");
        heard.sort(Comparator.comparingInt(message -> new Letter(0, message).bytes()));
        Map<String, Message> byKind = new TreeMap<>();
        heard.forEach(message -> byKind.put(message.getClass().getName(), message));
        byKind.put(
                "with terms",
                new Message.Coordinate(
                        1,
                        CART,
                        Optional.empty(),
                        Dots.NONE,
                        2,
                        Call.Counting.REPLICAS,
                        1_000_000,
                        session,
                        7,
                        true));
        return List.copyOf(byKind.values());
    }
}
