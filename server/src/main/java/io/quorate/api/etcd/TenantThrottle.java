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
 * Delays a tenant's large calls while they slow down other tenants. Runs on the event loop.
 *
 * <p>Each tenant may move large messages at the same rate. The rate has no limit until a call of a
 * tenant without large messages takes much longer than usual. Each such call cuts the rate to a
 * part of what is being moved, and it then grows again. So a node that has room for all throttles
 * nobody.
 */
final class TenantThrottle {

    /** The size from which a request or response is large. */
    static final int LARGE_BYTES = 256 << 10;

    private static final double BYTES_PER_SECOND_MIN = 2 << 20;

    /** A cut begins at no less, so one slow call beside a small burst does little harm. */
    private static final double BYTES_PER_SECOND_TO_CUT_MIN = 32 << 20;

    /** A higher rate means no limit. */
    private static final double BYTES_PER_SECOND_MAX = 1 << 30;

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long DOUBLING_NANOS = 10 * SECOND;

    /** How long one large message may delay the next. */
    private static final long DEBT_NANOS_MAX = 10 * SECOND;

    /** A call is slow if it takes this long, and {@link #SLOW_FACTOR} times as long as usual. */
    private static final long SLOW_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int SLOW_FACTOR = 4;

    /** The table of tenants is cleared above this size, to drop deleted keyspaces. */
    private static final int TENANTS_MAX = 4_096;

    private final ScheduledExecutorService loop;
    private final LongSupplier nanoTime;
    private final long originNanos;
    private final Map<Integer, Tenant> tenants = new HashMap<>();
    private double rateAtCut = Double.POSITIVE_INFINITY;
    private long cutAt;

    /** The time until which some tenant's large messages may be the cause of a slow call. */
    private long largeUntil;

    /** The bytes of large messages that can wait, decayed so that they cover about a second. */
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

        /** The call that has left the queue last, until it ends. Its size is not known before. */
        private Optional<Runnable> running = Optional.empty();

        private boolean isScheduled;
        private long paidUntil;
        private long ownLargeUntil;
        private double usualNanos;

        /** Runs a call that may be large, now or later. Returns whether it has to wait. */
        boolean admit(Runnable call) {
            if (waiting.isEmpty() && running.isEmpty() && now() >= paidUntil) {
                call.run();
                return false;
            }
            waiting.add(call);
            release();
            return true;
        }

        /** An admitted call has ended, or was cancelled while it waited. */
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

        /** Counts a message of a call that can wait. A large one delays the next such call. */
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

        /** Notes a message that cannot wait. If it were charged, it could starve the lists. */
        void moved(int bytes) {
            if (bytes < LARGE_BYTES) return;
            largeUntil = now() + SECOND;
            ownLargeUntil = Math.max(largeUntil, paidUntil + SECOND);
        }

        /**
         * Counts how long a read or write took. A tenant that is slow by its own load is ignored.
         */
        void answered(long startedAt) {
            if (startedAt < ownLargeUntil) return;
            long nanos = now() - startedAt;
            boolean isBesideLarge = startedAt < largeUntil;
            double excess = nanos / Math.max((double) SLOW_NANOS_MIN, SLOW_FACTOR * usualNanos);
            // Near the lowest rate, the other tenants are not the cause, so the time is usual.
            if (!isBesideLarge || rate() < 2 * BYTES_PER_SECOND_MIN)
                usualNanos += (nanos - usualNanos) / 32;
            // Calls that began before the last cut say nothing about the new rate.
            if (!isBesideLarge || excess <= 1 || startedAt < cutAt) return;
            double used = Math.max(recentBytesPerSecond(), BYTES_PER_SECOND_TO_CUT_MIN);
            rateAtCut = Math.max(BYTES_PER_SECOND_MIN, Math.min(rate(), used) / (2 * excess));
            cutAt = now();
        }
    }
}
