package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingRequest;

import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;

/** What one read must show because its R meets the quorums of calls that had ended before it. */
final class QuorumOverlapCheck {

    private final RingView<?> cluster;
    private final CausalOracle oracle;
    private final int confirmedCopies;
    private final int copies;
    private final BitSet written = new BitSet();
    private final BitSet byDefaults = new BitSet();
    private final BitSet shown = new BitSet();
    private final BitSet gone = new BitSet();

    /**
     * @param quorum empty for the R of the keyspace
     */
    QuorumOverlapCheck(
            RingView<?> cluster,
            CausalOracle oracle,
            OptionalInt quorum,
            RingRequest.RepairMode repair) {
        this.cluster = cluster;
        this.oracle = oracle;
        int n = cluster.copiesMax();
        int r = quorum.orElse(1);
        this.copies = n;
        this.confirmedCopies =
                repair == RingRequest.RepairMode.CONFIRMED && 2 * r > n ? n - r + 1 : 0;
        for (ModelWrite write : oracle.writes) {
            written.set(write.number, r + write.copies > n);
            byDefaults.set(write.number, quorum.isEmpty() && write.hasDefaultQuorum);
            shown.set(write.number, r + write.shownCopies > n);
            gone.set(write.number, r + write.goneCopies > n);
        }
    }

    /**
     * At most N - W serving replicas lack a write that was done with W copies, also if an older
     * ring had these. So any read with R + W > N would meet it.
     */
    static void requireOfEveryRead(RingView<?> cluster, CausalOracle oracle) {
        if (oracle.hasSilentLoss || oracle.hasCorruption) return;
        int n = cluster.copiesMax();
        List<? extends RingMember> serving =
                cluster.replicas().stream().filter(RingMember::serves).toList();
        for (ModelWrite write : oracle.writes) {
            if (write.copies == 0 || !write.isSafe()) continue;
            int lacking = 0;
            for (RingMember replica : serving) if (!oracle.hasSynced(replica, write)) lacking++;
            assertTrue(lacking <= n - write.copies, () -> "a read quorum can miss " + write);
            if (write.hasDefaultQuorum && lacking >= cluster.ring.settings().r()) {
                long readers =
                        serving.stream()
                                .filter(it ->
                                        cluster.ring.readers().contains(it.id)
                                                && !oracle.hasSynced(it, write))
                                .count();
                assertTrue(
                        readers < cluster.ring.settings().r(),
                        () -> "the keyspace's R can miss " + write);
            }
        }
    }

    void check(Bytes key, BitSet values, List<NodeId> answered) {
        boolean isFromFormerMembers = answered.stream().noneMatch(cluster.members::contains);
        if (oracle.hasSilentLoss || oracle.hasCorruption || isFromFormerMembers) return;
        if (cluster.copiesMax() > copies) written.clear();
        written.or(byDefaults);
        boolean confirmsAll =
                !oracle.hasLosses()
                        && !cluster.ring.isAltered()
                        && !oracle.hasTtls(key)
                        && cluster.limits.changesBytesMax()
                                == RingLimits.defaults().changesBytesMax();
        for (ModelWrite write : oracle.of(key)) {
            int number = write.number;
            if (written.get(number) && write.isSafe())
                oracle.requireReflected(write, values, "R + W > N");
            if (!confirmsAll) continue;
            if (shown.get(number)) oracle.requireReflected(write, values, "a confirmed read");
            if (values.get(number)) {
                assertFalse(gone.get(number), () -> write + " returns after a confirmed read");
                write.shownCopies = Math.max(write.shownCopies, confirmedCopies);
            } else if (oracle.keepsSiblings() && (written.get(number) || shown.get(number))) {
                write.goneCopies = Math.max(write.goneCopies, confirmedCopies);
            }
        }
    }
}
