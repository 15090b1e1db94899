package io.quorate.core.causal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

class RingRulesTest {

    private static final RingChange FOLLOW = new RingChange.Follow();

    private final Ring ring =
            Ring.create(
                    new RingSettings(2, 1, 2, RingSettings.Conflict.SIBLINGS),
                    Bytes.utf8("0123456789abcdef"),
                    nodes(1, 2),
                    Zones.NONE);

    private static List<NodeId> nodes(int... numbers) {
        return IntStream.of(numbers).mapToObj(number -> new NodeId("n" + number)).toList();
    }

    @Test
    void aPlaceStaysFreeUntilThereIsAMemberForIt() {
        Ring shrunk = ring.after(FOLLOW, nodes(1), Zones.NONE);
        assertEquals("edition 2: n1 FULL, n2 LEAVING", shrunk.toString());
        Ring left = shrunk.after(new RingChange.Left(1), nodes(1), Zones.NONE);
        assertTrue(left.matchesVoters(nodes(1)));
        assertFalse(left.matchesVoters(nodes(1, 3)));
        assertEquals(
                "edition 4: n1 FULL, n3 NEW",
                left.after(FOLLOW, nodes(1, 3), Zones.NONE).toString());
    }

    @Test
    void lateAndInvalidChangesHaveNoEffect() {
        for (RingChange change :
                List.of(
                        FOLLOW,
                        new RingChange.Joined(0),
                        new RingChange.Left(0),
                        new RingChange.Left(-1),
                        new RingChange.Adopt(ring),
                        new RingChange.Joined(2))) {
            assertEquals(ring, ring.after(change, nodes(1, 2, 3), Zones.NONE));
        }
    }

    @Test
    void onlyALaterVersionIsAdopted() {
        Ring later = ring.after(FOLLOW, nodes(1, 3), Zones.NONE);
        var to = new RowWriter(0);
        RingCodec.write(to, new RingChange.Adopt(later));
        RingChange adopt = RowReader.untrusted(to.done(), RingCodec::change).orElseThrow();

        assertEquals(later, ring.after(adopt, nodes(1), Zones.NONE));
        assertEquals(later, later.after(new RingChange.Adopt(ring), nodes(1), Zones.NONE));
    }

    @Test
    void aRingWithoutFreeSeatsTakesNobody() {
        Ring worn = ring;
        for (int next = 3; next < 300; next++)
            worn = worn.after(FOLLOW, nodes(1, next), Zones.NONE);
        assertEquals(nodes(1), worn.replicas());
        var to = new RowWriter(0);
        RingCodec.write(to, worn);
        assertEquals(Optional.of(worn), RowReader.untrusted(to.done(), RingCodec::ring));
    }

    @Test
    void theSignatureEqualsTheJdksHmac() throws Exception {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(ring.secret().toArray(), "HmacSHA256"));
        assertEquals(
                Bytes.wrap(mac.doFinal(new byte[] {1, 'k', 0}), 0, 16),
                new ContextSigner(ring).sign(Bytes.utf8("k"), DotSet.NONE).slice(1, 17));
    }
}
