package io.quorate.cli.keyspace;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.QuorumFormatter;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Ring;

import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits until a change of a quorum keyspace's replicas or quorums is complete, and prints the
 * members that delay the change.
 */
record AlterationWait(Subcommand command, KvClient client) {

    private static final long PAUSE_NANOS = 200_000_000;

    static boolean isUnderWay(Keyspace keyspace) {
        return keyspace.ring().flatMap(Ring::target).isPresent();
    }

    /**
     * Polls until the change of the keyspace's replicas or quorums has ended, or the command is
     * interrupted. Returns the keyspace's latest state.
     */
    KeyspaceResult until(KeyspaceResult begun) {
        KeyspaceResult latest = begun;
        List<String> awaited = List.of();
        while (isUnderWay(latest.keyspace()) && !command.wasInterrupted()) {
            LockSupport.parkNanos(PAUSE_NANOS);
            latest = newer(latest);
            List<String> now = latest.keyspace().ring().map(Ring::awaited).orElse(List.of());
            String note = latest.keyspace().name() + " waits for " + QuorumFormatter.all(now) + ".";
            if (!now.isEmpty() && !now.equals(awaited) && !command.wantsJson())
                command.streams().error(note);
            awaited = now;
        }
        if (!isUnderWay(latest.keyspace()) && !command.wantsJson())
            warnIfElsewhere(begun.keyspace(), latest.keyspace());
        return latest;
    }

    private void warnIfElsewhere(Keyspace begun, Keyspace ended) {
        List<String> wanted =
                begun.ring().flatMap(Ring::target).map(Ring.Target::replicas).orElse(List.of());
        if (ended.ring().map(Ring::replicas).orElse(wanted).containsAll(wanted)) return;
        String where = ended.name() + " is not on " + QuorumFormatter.all(wanted);
        command.streams().error(where + ": another change has replaced this one.");
    }

    /**
     * Fetches the keyspace's current state. Falls back to the earlier state, {@code known}, if the
     * request fails temporarily or if a lagging member answers with an even older state.
     */
    private KeyspaceResult newer(KeyspaceResult known) {
        try {
            KeyspaceResult shown = client.keyspaces().describe(known.keyspace().name());
            boolean isOlder =
                    shown.keyspace().id() == known.keyspace().id()
                            && version(shown) < version(known);
            return isOlder ? known : shown;
        } catch (KvException why) {
            if (why.reason().mayPass() || command.wasInterrupted()) return known;
            throw why;
        }
    }

    private static long version(KeyspaceResult result) {
        return result.keyspace().ring().map(Ring::version).orElse(0L);
    }
}
