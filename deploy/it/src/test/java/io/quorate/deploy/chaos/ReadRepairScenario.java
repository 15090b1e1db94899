package io.quorate.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Bytes;
import io.quorate.client.KeyContext;
import io.quorate.client.QuorumReceipt;
import io.quorate.client.Siblings;
import io.quorate.deploy.harness.Polling;

import java.time.Duration;
import java.util.List;

/**
 * One read repairs a stale value. The two replicas cannot reach each other, so anti-entropy cannot
 * do it, and a third member reads from both.
 */
final class ReadRepairScenario {

    private static final String REPAIRS = "quorate_quorum_read_repairs_total";
    private static final String HINTS = "quorate_quorum_hints_kept_total";

    /** The repair is sent once, and nobody waits for it. After this time it counts as lost. */
    private static final Duration REPAIR_TIMEOUT = Duration.ofSeconds(15);

    private final ChaosRing ring;
    private final ChaosMember fresh;
    private final ChaosMember stale;
    private final List<ChaosMember> outside;

    private ReadRepairScenario(ChaosRing ring) {
        this.ring = ring;
        fresh = ring.replicas().getFirst();
        stale = ring.replicas().getLast();
        outside = ring.allBut(ring.replicas());
    }

    /** Shows it in a ring of two. If a call fails or a hint may have helped, it begins again. */
    static void run(ChaosRing ring) {
        Polling.retry("one read repairs a stale value", new ReadRepairScenario(ring)::runOnce);
    }

    private boolean runOnce(int attempt) {
        Bytes key = Bytes.utf8(Integer.toString(attempt));
        KeyContext old = ring.put(fresh, 2, key, "old", KeyContext.NONE);
        double hints = hints();
        try (var _ = new NetworkPartition(fresh, List.of(stale))) {
            ring.put(fresh, 1, key, "new", old);
            return ring.holds(stale, key, List.of("old")) && readRepairs(key) && hints() == hints;
        }
    }

    private boolean readRepairs(Bytes key) {
        ChaosMember reader = outside.getFirst();
        double before = reader.counter(REPAIRS);
        Siblings found = ring.get(reader, 2, key);
        assertEquals(List.of("new"), ChaosRing.texts(found));
        List<String> repaired =
                found.header().quorum().orElseThrow().repairs().stream()
                        .map(QuorumReceipt.Repair::replica)
                        .toList();
        return repaired.equals(List.of(stale.id()))
                && Polling.within(REPAIR_TIMEOUT, () -> ring.holds(stale, key, List.of("new")))
                && Polling.within(REPAIR_TIMEOUT, () -> reader.counter(REPAIRS) > before);
    }

    private double hints() {
        return outside.stream().mapToDouble(member -> member.counter(HINTS)).sum();
    }
}
