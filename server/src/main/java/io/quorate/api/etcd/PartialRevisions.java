package io.quorate.api.etcd;

import io.quorate.core.engine.GroupId;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Limits the memory that a node's etcd watches use to buffer events. A watch buffers a revision's
 * events until all of them have arrived. Used on the event loop.
 *
 * <p>When the limit is exceeded, watches pause, with two exceptions:
 *
 * <ul>
 *   <li>The watch that has been buffering longest continues, so that it can finish its revision and
 *       free its buffer. This watch continues even if its client is not reading, because a separate
 *       limit covers the memory of unread responses.
 *   <li>Each consensus group is guaranteed a small share of the limit. A group's watches continue
 *       while the group is within its share, unless the whole node exceeds twice the limit.
 * </ul>
 */
final class PartialRevisions {

    /**
     * Each consensus group is guaranteed 1/16 of the node's memory limit for buffered watch events.
     * A group's watches may use that share even if other groups have used up the limit, unless the
     * node as a whole has buffered more than twice the limit.
     */
    private static final int GUARANTEED_DIVISOR = 16;

    private final Executor loop;
    private final long bytesMax;
    private final SequencedMap<EtcdWatch, Long> holders = new LinkedHashMap<>();
    private final Set<EtcdWatch> waiting = new LinkedHashSet<>();
    private final Map<GroupId, Long> ofGroups = new HashMap<>();
    private long bytes;

    PartialRevisions(Executor loop, long bytesMax) {
        this.loop = loop;
        this.bytesMax = bytesMax;
    }

    /**
     * Whether a watch may take more events. If the memory limit makes the watch pause, this class
     * wakes the watch later.
     */
    boolean mayRead(EtcdWatch watch, BooleanSupplier clientIsReady) {
        if (bytes <= bytesMax) return clientIsReady.getAsBoolean();
        if (watch.equals(first())) return true;
        if (isGuaranteed(watch.group())) return clientIsReady.getAsBoolean();
        waiting.add(watch);
        return false;
    }

    private boolean isGuaranteed(GroupId group) {
        return bytes <= 2 * bytesMax
                && ofGroups.getOrDefault(group, 0L) <= bytesMax / GUARANTEED_DIVISOR;
    }

    void add(EtcdWatch watch, long more) {
        boolean wasBelow = bytes <= bytesMax;
        holders.merge(watch, more, Long::sum);
        ofGroups.merge(watch.group(), more, Long::sum);
        bytes += more;
        if (wasBelow) wake();
    }

    /** Frees the memory of a watch's buffered events, once they are sent or the watch ends. */
    void release(EtcdWatch watch) {
        waiting.remove(watch);
        Long held = holders.remove(watch);
        if (held == null) return;
        ofGroups.compute(watch.group(), (_, all) -> all - held == 0 ? null : all - held);
        bytes -= held;
        wake();
    }

    private EtcdWatch first() {
        return holders.firstEntry().getKey().nextToSend();
    }

    /**
     * Wakes all paused watches if the buffered events are within the memory limit. Otherwise wakes
     * only the watch that has been buffering longest.
     */
    void wake() {
        if (bytes > bytesMax) {
            loop.execute(first()::ready);
        } else {
            waiting.forEach(watch -> loop.execute(watch::ready));
            waiting.clear();
        }
    }
}
