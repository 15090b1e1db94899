package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.RingLimits;

import java.util.BitSet;
import java.util.List;

/** What one read must show because its R meets the quorums of calls that had ended before it. */
final class QuorumPromise {

    private final RingCluster cluster;
    private final CausalOracle oracle;
    private final int confirmedCopies;
    private final BitSet written = new BitSet();
    private final BitSet shown = new BitSet();
    private final BitSet gone = new BitSet();

    QuorumPromise(RingCluster cluster, CausalOracle oracle, int r, Call.Repair repair) {
        this.cluster = cluster;
        this.oracle = oracle;
        int n = cluster.ring.settings().copies();
        this.confirmedCopies = repair == Call.Repair.CONFIRMED && 2 * r > n ? n - r + 1 : 0;
        for (TrueWrite write : oracle.writes) {
            written.set(write.number, r + write.copies > n);
            shown.set(write.number, r + write.shownCopies > n);
            gone.set(write.number, r + write.goneCopies > n);
        }
    }

    void judge(Bytes key, BitSet values, List<NodeId> answered) {
        boolean isFromFormerMembers = answered.stream().noneMatch(cluster.members::contains);
        if (oracle.hasSilentLoss || oracle.hasRot || isFromFormerMembers) return;
        boolean confirmsAll =
                !oracle.hasLosses()
                        && cluster.limits.changesBytesMax()
                                == RingLimits.defaults().changesBytesMax();
        for (TrueWrite write : oracle.of(key)) {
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
