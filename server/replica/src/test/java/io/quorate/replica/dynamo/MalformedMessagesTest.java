package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Nothing that a peer sends may end a process, or keep it from starting again. */
class MalformedMessagesTest extends RingFixture {

    @Test
    void changedMessagesOfEveryKindAreDroppedOrTaken() {
        List<RingMessage> samples = samples();
        int furtherMutations = 3;
        assertEquals(RingEnvelopeCodec.Kind.values().length + furtherMutations, samples.size());
        int taken = 0;
        for (int round = 0; round < 4_000; round++) {
            RingNode to = time.any(cluster.nodes);
            var envelope = new RingEnvelope(to.status().ring().version(), time.any(samples));
            byte[] bytes = RingEnvelopeCodec.encode(envelope).toArray();
            assertEquals(
                    Optional.empty(),
                    RingEnvelopeCodec.decode(
                            Bytes.wrap(bytes, 0, time.random.nextInt(bytes.length))));
            bytes[time.random.nextInt(bytes.length)] = (byte) time.random.nextInt();
            Optional<RingEnvelope> changed = RingEnvelopeCodec.decode(Bytes.wrap(bytes));
            if (changed.isEmpty()) continue;
            taken++;
            to.post(new ReplicaInput.FromPeer(time.any(cluster.nodes).id, changed.get()));
            time.advance(3);
        }
        cluster.nodes.forEach(RingNode::restart);
        time.advance(3_000);
        assertTrue(taken > 1_000);
    }

    /** The largest message of each kind from a story that needs them all. */
    private List<RingMessage> samples() {
        begin(4, RingLimits.defaults());
        List<RingMessage> heard = capture(RingMessage.class);
        cluster.cutOff(c);
        tryPut(cluster.nodes.getLast(), 3, "milk");
        assertAllConvergeTo("milk");
        lose(RingMessage.FullSyncResponse.class);
        cluster.replace(c);
        time.advance(1_000);
        tryGet(a, 3);
        assertAllConvergeTo("milk");
        heard.sort(Comparator.comparingInt(message -> new RingEnvelope(0, message).bytes()));
        Map<String, RingMessage> byKind = new TreeMap<>();
        heard.forEach(message -> byKind.put(message.getClass().getName(), message));
        var batched =
                List.of(byKind.get(RingMessage.Merge.class.getName()), new RingMessage.Merged(1));
        byKind.put("batch", new RingMessage.Batch(batched));
        byKind.put(
                "with terms",
                new RingMessage.Coordinate(
                        1,
                        CART,
                        new Mutation.Delete(),
                        Row.NONE,
                        2,
                        RingRequest.QuorumMode.REPLICAS,
                        1_000_000,
                        session,
                        7,
                        true,
                        true));
        var share = new Sibling(Dot.first(0, 1), 0, Optional.of(CART), 7);
        for (Mutation mutation :
                List.of(
                        new Mutation.Increment(-1),
                        new Mutation.Put(CART, 7),
                        new Mutation.Add(CART, 7),
                        new Mutation.Remove(CART)))
            byKind.put(
                    mutation.toString(),
                    new RingMessage.Coordinate(
                            1,
                            CART,
                            mutation,
                            Row.of(share, DotSet.NONE),
                            0,
                            RingRequest.QuorumMode.REPLICAS,
                            1_000_000,
                            session,
                            7,
                            false,
                            true));
        return List.copyOf(byKind.values());
    }
}
