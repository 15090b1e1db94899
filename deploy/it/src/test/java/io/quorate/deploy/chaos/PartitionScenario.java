package io.quorate.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.KeyContext;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.Polling;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * One of three replicas is cut off. With W=1 both sides replace a value, and with R=W=2 only the
 * majority answers. Afterwards every replica has exactly the two new values.
 */
final class PartitionScenario {

    /** A refusal is in time if it reaches a client that waits no longer than this. */
    private static final Duration IN_TIME = Duration.ofSeconds(1);

    private final ChaosRing ring;
    private final ChaosMember alone;
    private final ChaosMember other;
    private final String prefix;
    private final Bytes key;

    private PartitionScenario(ChaosRing ring, int attempt) {
        this.ring = ring;
        alone = ring.replicas().getLast();
        other = ring.replicas().getFirst();
        prefix = attempt + "/";
        key = Bytes.utf8(prefix + "cart");
    }

    /** Shows it in a ring of three. After a call that a busy machine failed, it begins again. */
    static void run(ChaosRing ring) {
        Polling.retry(
                "both sides take writes",
                attempt -> new PartitionScenario(ring, attempt).runOnce());
    }

    private boolean runOnce() {
        KeyContext old = ring.put(other, 3, key, "old", KeyContext.NONE);
        Bytes refused;
        try (var _ = new NetworkPartition(alone, ring.allBut(List.of(alone)))) {
            ring.put(alone, 1, key, "minority", old);
            ring.put(other, 1, key, "majority", old);
            assertEquals(List.of("minority"), ChaosRing.texts(ring.get(alone, 1, key)));
            assertEquals(List.of("majority"), ChaosRing.texts(ring.get(other, 2, key)));
            ring.put(other, 2, Bytes.utf8(prefix + "taken"), "", KeyContext.NONE);
            refused = awaitRefusals();
        }
        for (ChaosMember replica : ring.replicas()) {
            Polling.retry(
                    replica.id() + " has the values of both sides, and no other",
                    _ -> ring.holds(replica, key, List.of("majority", "minority")));
        }
        Polling.retry(
                "no replica has the refused write",
                _ -> ring.get(alone, 3, refused).values().isEmpty());
        return true;
    }

    /**
     * Returns the key of a write that was refused. Until the minority has given the others up, the
     * outcome of its writes is unknown, so each has a key of its own.
     */
    private Bytes awaitRefusals() {
        Polling.retry("the minority refuses a read", _ -> refuses(kv -> kv.siblings(key).header()));
        int last =
                Polling.retry(
                        "the minority refuses a write",
                        number -> refuses(kv -> kv.put(unwanted(number), Bytes.EMPTY).header()));
        return unwanted(last);
    }

    private Bytes unwanted(int number) {
        return Bytes.utf8(prefix + "unwanted/" + number);
    }

    private boolean refuses(Function<KvClient, Header> call) {
        try {
            Header response =
                    ring.callAt(
                            alone, 2, kv -> call.apply(kv.with(kv.options().withTimeout(IN_TIME))));
            throw new AssertionError("one replica counted as two: " + response);
        } catch (NotDoneException why) {
            if (why.reason() == Reason.TOO_FEW_REPLICAS) return true;
            throw why;
        }
    }
}
