package io.quorate.api.etcd;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Protects tenants from a noisy neighbour, by rate-limiting large etcd requests and responses. A
 * tenant is a non-default keyspace with its clients. Runs on the event loop.
 *
 * <p>There is no rate limit until a tenant suffers. Suppose that tenant A transfers large messages,
 * and a call of tenant B, which transfers none, takes much longer than usual. The limit is then set
 * to a fraction of the node's current throughput of large messages. Each further slow call lowers
 * the limit again. Between slow calls, the limit grows back.
 *
 * <p>The limit is in bytes of large messages per second. Each tenant may use the full limit.
 */
final class TenantThrottle {

    /** A request or response counts as large if it has at least this many bytes. */
    static final int LARGE_BYTES = 256 << 10;

    private static final double BYTES_PER_SECOND_MIN = 2 << 20;

    /**
     * The lowest throughput from which a new rate limit is calculated. After a slow call, the limit
     * drops to a fraction of the measured throughput of large messages. Without this minimum, one
     * slow call during light traffic would set a very low limit.
     */
    private static final double BYTES_PER_SECOND_TO_CUT_MIN = 32 << 20;

    /** Once the rate limit has grown beyond this value, throttling is off. */
    private static final double BYTES_PER_SECOND_MAX = 1 << 30;

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long DOUBLING_NANOS = 10 * SECOND;

    /** The longest throttling delay that a tenant can accumulate by transferring large messages. */
    private static final long DEBT_NANOS_MAX = 10 * SECOND;

    /**
     * A call counts as slow if its latency exceeds both this value and {@link #SLOW_FACTOR} times
     * the tenant's usual latency.
     */
    private static final long SLOW_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int SLOW_FACTOR = 4;

    /**
     * The table of tenants is cleared when it grows beyond this size. Otherwise the entries of
     * deleted keyspaces would pile up.
     */
    private static final int TENANTS_MAX = 4_096;

    private final ScheduledExecutorService loop;
    private final LongSupplier nanoTime;
    private final long originNanos;
    private final Map<Integer, Tenant> tenants = new HashMap<>();
    private double rateAtCut = Double.POSITIVE_INFINITY;
    private long cutAt;

    /**
     * The time until which slow calls are blamed on large messages: one second after the latest
     * large message of any tenant. A slow call can lower the rate limit only if the call started
     * before this time.
     */
    private long largeUntil;

    /**
     * The bytes of the large messages recently charged to any tenant's rate limit. The sum decays
     * exponentially with a time constant of one second, so it approximates bytes per second.
     */
    private double recentBytes;

    private long recentAt;

    TenantThrottle(ScheduledExecutorService loop, LongSupplier nanoTime) {
        this.loop = loop;
        this.nanoTime = nanoTime;
        this.originNanos = nanoTime.getAsLong();
    }

    Tenant of(int keyspace) {
        if (tenants.size() > TENANTS_MAX) tenants.clear();
        return tenants.computeIfAbsent(keyspace, _ -> new Tenant());
    }

    long now() {
        return nanoTime.getAsLong() - originNanos;
    }

    private double rate() {
        return rateAtCut * Math.pow(2, (double) (now() - cutAt) / DOUBLING_NANOS);
    }

    private double recentBytesPerSecond() {
        return recentBytes * Math.exp((double) (recentAt - now()) / SECOND);
    }

    private boolean isLimited() {
        return rate() <= BYTES_PER_SECOND_MAX;
    }

    /** One tenant's calls at this node. */
    final class Tenant {

        private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();

        /**
         * The call that has been released from the queue and is still running, if any. The next
         * queued call waits until the running call ends, because the next delay depends on how many
         * bytes the running call transfers.
         */
        private Optional<Runnable> running = Optional.empty();

        private boolean isScheduled;
        private long paidUntil;
        private long ownLargeUntil;
        private double usualNanos;

        /** Runs a potentially large call now, or queues it. Returns true if it was queued. */
        boolean admit(Runnable call) {
            if (waiting.isEmpty() && running.isEmpty() && now() >= paidUntil) {
                call.run();
                return false;
            }
            waiting.add(call);
            release();
            return true;
        }

        /** Reports that a call has ended, or was cancelled while it was queued. */
        void ended(Runnable call) {
            waiting.remove(call);
            running = running.filter(current -> !current.equals(call));
            release();
        }

        private void release() {
            while (!waiting.isEmpty() && !isLimited()) waiting.removeFirst().run();
            if (waiting.isEmpty() || running.isPresent() || isScheduled) return;
            isScheduled = true;
            var _ = loop.schedule(this::runNext, paidUntil - now(), TimeUnit.NANOSECONDS);
        }

        private void runNext() {
            isScheduled = false;
            if (waiting.isEmpty() || now() < paidUntil) {
                release();
            } else {
                running = Optional.of(waiting.removeFirst());
                running.get().run();
            }
        }

        /**
         * Charges a request or response to the tenant's rate limit. Small messages are free. While
         * a limit is in force, a large message delays the tenant's next potentially large call,
         * such as a range read.
         */
        void charge(int bytes) {
            if (bytes < LARGE_BYTES) return;
            long now = now();
            recentBytes = recentBytesPerSecond() + bytes;
            recentAt = now;
            if (isLimited()) {
                long cost = (long) (bytes / rate() * SECOND);
                paidUntil = Math.min(Math.max(paidUntil, now) + cost, now + DEBT_NANOS_MAX);
            }
            moved(bytes);
        }

        /**
         * Records that the tenant transferred a message, without charging the message to the rate
         * limit. Used for messages that the throttle never delays, such as watch events. If watch
         * events were charged, they could use up the whole limit and starve the tenant's range
         * reads.
         */
        void moved(int bytes) {
            if (bytes < LARGE_BYTES) return;
            largeUntil = now() + SECOND;
            ownLargeUntil = Math.max(largeUntil, paidUntil + SECOND);
        }

        /**
         * Records the latency of this tenant's read or write. Lowers the rate limit if the call was
         * slow while other tenants transferred large messages. Ignores the call if this tenant
         * recently transferred large messages too, and so might have caused the delay itself.
         */
        void answered(long startedAt) {
            if (startedAt < ownLargeUntil) return;
            long nanos = now() - startedAt;
            boolean isBesideLarge = startedAt < largeUntil;
            double excess = nanos / Math.max((double) SLOW_NANOS_MIN, SLOW_FACTOR * usualNanos);
            // Update this tenant's usual latency, the baseline for detecting slow calls. Skip the
            // update if other tenants' large messages may have delayed this call. But once the rate
            // limit is near its minimum, more throttling cannot help, so count every call.
            if (!isBesideLarge || rate() < 2 * BYTES_PER_SECOND_MIN)
                usualNanos += (nanos - usualNanos) / 32;
            // Calls that began before the rate limit was last lowered say nothing about the new
            // limit.
            if (!isBesideLarge || excess <= 1 || startedAt < cutAt) return;
            double used = Math.max(recentBytesPerSecond(), BYTES_PER_SECOND_TO_CUT_MIN);
            rateAtCut = Math.max(BYTES_PER_SECOND_MIN, Math.min(rate(), used) / (2 * excess));
            cutAt = now();
        }
    }
}
