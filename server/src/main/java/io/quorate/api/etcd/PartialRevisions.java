package io.quorate.api.etcd;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Limits the memory in which etcd watches buffer events. A watch buffers a revision's events until
 * all of them have arrived. Over the limit, all of the node's watches pause, except the one that
 * has been buffering longest. That watch continues even if its client reads nothing. The unread
 * responses count against the memory budget for responses. Used on the event loop.
 */
final class PartialRevisions {

    private final Executor loop;
    private final long bytesMax;
    private final SequencedMap<EtcdWatch, Long> holders = new LinkedHashMap<>();
    private final Set<EtcdWatch> waiting = new LinkedHashSet<>();
    private long bytes;

    PartialRevisions(Executor loop, long bytesMax) {
        this.loop = loop;
        this.bytesMax = bytesMax;
    }

    /** Whether a watch may take more events. A watch refused for lack of memory is woken later. */
    boolean mayRead(EtcdWatch watch, BooleanSupplier clientIsReady) {
        if (bytes <= bytesMax) return clientIsReady.getAsBoolean();
        if (watch.equals(first())) return true;
        waiting.add(watch);
        return false;
    }

    void add(EtcdWatch watch, long more) {
        boolean wasBelow = bytes <= bytesMax;
        holders.merge(watch, more, Long::sum);
        bytes += more;
        if (wasBelow) wake();
    }

    /** Frees a watch's buffered bytes, after it has sent a revision or has ended. */
    void release(EtcdWatch watch) {
        waiting.remove(watch);
        Long held = holders.remove(watch);
        if (held == null) return;
        bytes -= held;
        wake();
    }

    private EtcdWatch first() {
        return holders.firstEntry().getKey().nextToSend();
    }

    /**
     * Wakes all paused watches. If their buffered events exceed the memory limit, wakes only the
     * watch that has been buffering longest.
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
