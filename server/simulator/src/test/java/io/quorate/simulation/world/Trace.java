package io.quorate.simulation.world;

import io.quorate.replica.api.ReplicaStatus;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Everything that happens in a run, folded into one number by which two runs are compared; and
 * printed as lines if there is a listener. Only a replay prints, so other runs do not pay for it.
 */
public final class Trace {

    private final Optional<Consumer<String>> listener;
    private long hash;

    private Trace(Optional<Consumer<String>> listener) {
        this.listener = listener;
    }

    /** A trace that is only compared. */
    public static Trace silent() {
        return new Trace(Optional.empty());
    }

    /** A trace that is read too. */
    public static Trace printing(Consumer<String> listener) {
        return new Trace(Optional.of(listener));
    }

    /** Whether somebody reads the lines. */
    boolean isPrinting() {
        return listener.isPresent();
    }

    /** What a run comes to: equal for equal runs. */
    public long hash() {
        return hash;
    }

    /**
     * Something happened.
     *
     * @param kind what, as a constant text
     * @param who a node's or client's number
     * @param fingerprint what tells it from others of its kind, the same in every JVM
     * @param detail for readers alone
     */
    void event(long nowNanos, String kind, int who, long fingerprint, Object detail) {
        long mixed = hash ^ nowNanos ^ ((long) kind.hashCode() << 20) ^ who;
        hash = Randomness.mix(mixed) + Long.rotateLeft(fingerprint, 17);
        if (listener.isPresent()) print(nowNanos, kind, who, detail);
    }

    private void print(long nowNanos, String kind, int who, Object detail) {
        String line =
                String.format(
                        Locale.ROOT,
                        "%13.6f  %3s  %-12s %s",
                        nowNanos / 1e6,
                        who < 0 ? "-" : who >= CLIENTS ? "c" + (who - CLIENTS) : "n" + (who + 1),
                        kind,
                        TraceFormatter.of(detail));
        listener.get().accept(line);
    }

    /** Clients' numbers begin here. */
    public static final int CLIENTS = 1_000;

    /** The cluster as a whole. */
    public static final int NOBODY = -1;

    /** How a node stood after a turn, as a number. */
    public static long fingerprint(ReplicaStatus status) {
        long sum = status.engine().round();
        sum = 31 * sum + status.engine().commitIndex();
        sum = 31 * sum + status.engine().lastIndex();
        sum = 31 * sum + status.engine().role().name().hashCode();
        sum = 31 * sum + status.revision();
        return 31 * sum + status.requestsInFlight();
    }
}
