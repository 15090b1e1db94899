package io.quorate.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Bytes;
import io.quorate.client.KeyContext;
import io.quorate.client.QuorumReceipt;
import io.quorate.client.Siblings;

import java.time.Duration;
import java.util.List;

/**
 * One read repairs a stale value. The two replicas cannot reach each other, so anti-entropy cannot
 * do it, and a third member reads from both.
 */
final class ReadRepair {

    private static final String REPAIRS = "quorate_quorum_read_repairs_total";
    private static final String HINTS = "quorate_quorum_hints_kept_total";

    /** The repair is sent once, and nobody waits for it. After this time it counts as lost. */
    private static final Duration UNDER_WAY = Duration.ofSeconds(15);

    private final Ring ring;
    private final Member fresh;
    private final Member stale;
    private final List<Member> outside;

    private ReadRepair(Ring ring) {
        this.ring = ring;
        fresh = ring.replicas().getFirst();
        stale = ring.replicas().getLast();
        outside = ring.allBut(ring.replicas());
    }

    /** Shows it in a ring of two. If a call fails or a hint may have helped, it begins again. */
    static void show(Ring ring) {
        Patience.attempt("one read repairs a stale value", new ReadRepair(ring)::play);
    }

    private boolean play(int attempt) {
        Bytes key = Bytes.utf8(Integer.toString(attempt));
        KeyContext old = ring.put(fresh, 2, key, "old", KeyContext.NONE);
        double hints = hints();
        try (var _ = new Cut(fresh, List.of(stale))) {
            ring.put(fresh, 1, key, "new", old);
            return ring.holds(stale, key, List.of("old")) && readRepairs(key) && hints() == hints;
        }
    }

    private boolean readRepairs(Bytes key) {
        Member reader = outside.getFirst();
        double before = reader.counter(REPAIRS);
        Siblings found = ring.get(reader, 2, key);
        assertEquals(List.of("new"), Ring.texts(found));
        List<String> repaired =
                found.header().quorum().orElseThrow().repairs().stream()
                        .map(QuorumReceipt.Repair::replica)
                        .toList();
        return repaired.equals(List.of(stale.id()))
                && Patience.within(UNDER_WAY, () -> ring.holds(stale, key, List.of("new")))
                && Patience.within(UNDER_WAY, () -> reader.counter(REPAIRS) > before);
    }

    private double hints() {
        return outside.stream().mapToDouble(member -> member.counter(HINTS)).sum();
    }
}
