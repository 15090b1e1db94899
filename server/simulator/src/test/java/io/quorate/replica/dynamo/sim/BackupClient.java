package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingValues;

import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Looks for a replica to back up, as {@code kvctl snapshot save} does. A replica that is found must
 * have every write that was done before, and whose W meets the R of the search.
 */
final class BackupClient {

    private static final RingRequest.RepairMode MODE = RingRequest.RepairMode.BACKGROUND_FOR_BACKUP;

    private final RingView<?> cluster;
    private final CausalOracle oracle;
    private final Consumer<String> tally;
    private final RingClient.Load load;
    private List<ModelWrite> acknowledged = List.of();

    BackupClient(
            RingView<?> cluster,
            CausalOracle oracle,
            Consumer<String> tally,
            RingClient.Load load) {
        this.cluster = cluster;
        this.oracle = oracle;
        this.tally = tally;
        this.load = load;
    }

    void scheduleNext() {
        if (load.continues().getAsBoolean()) cluster.time.within(500, this::begin);
    }

    private void begin() {
        int n = cluster.ring.settings().copies();
        int r = 1 + cluster.time.random.nextInt(n);
        acknowledged = oracle.writes.stream().filter(write -> r + write.copies > n).toList();
        var guarantees = EnumSet.allOf(RingSession.Guarantee.class);
        readFrom(Bytes.EMPTY, r, new RingSession(DotSet.NONE, DotSet.NONE, guarantees));
    }

    private void readFrom(Bytes from, int r, RingSession session) {
        var options = RingValues.options(OptionalInt.of(r), 0, session);
        call(
                new RingRequest.Range(from, Bytes.EMPTY, 0, MODE, options),
                page ->
                        page.next()
                                .ifPresentOrElse(
                                        next -> readFrom(next, r, page.session()),
                                        () -> askOneReplica(page.session())));
    }

    private void askOneReplica(RingSession session) {
        var alone = RingValues.options(OptionalInt.of(1), 0, session);
        call(
                new RingRequest.Get(Bytes.utf8("any"), MODE, alone),
                found -> {
                    if (found.responders().size() == 1)
                        check(cluster.node(found.responders().getFirst()));
                    scheduleNext();
                });
    }

    private void call(RingRequest request, Consumer<RingReply.Found> then) {
        cluster.node(cluster.time.any(load.members()))
                .call(
                        request,
                        reply -> {
                            if (!(reply instanceof RingReply.Found found)) scheduleNext();
                            else if (found.responders().stream()
                                    .noneMatch(cluster.members::contains)) scheduleNext();
                            else then.accept(found);
                        });
    }

    private void check(RingMember replica) {
        if (oracle.hasSilentLoss || oracle.hasCorruption || replica.losses > 0) return;
        tally.accept("Backup");
        for (ModelWrite write : acknowledged) {
            assertTrue(
                    !write.isSafe() || oracle.hasSynced(replica, write),
                    () -> "a backup of " + replica + " lacks " + write);
        }
    }
}
