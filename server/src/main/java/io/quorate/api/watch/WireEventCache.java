package io.quorate.api.watch;

import io.quorate.call.WireKeys;
import io.quorate.core.command.Version;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.row.ChangeId;
import io.quorate.transport.Payloads;
import io.quorate.v1.Event;
import io.quorate.v1.KeyValue;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the protobuf form of watch events for all groups of a node. An event goes to all watches
 * of its key in quick succession, so each event is usually encoded only once. Used on the event
 * loop.
 */
public final class WireEventCache {

    /**
     * The heap bytes that a cached event needs in addition to its key and values: for its objects,
     * its protobuf message and its map entry.
     */
    private static final int OBJECT_BYTES = 640;

    private record CacheKey(ChangeId change, boolean hasPrevious) {}

    private record CachedEvent(KeyEvent from, Event event) {}

    private final Map<CacheKey, CachedEvent> cache = new HashMap<>();
    private final int bytesMax;
    private long bytes;

    /**
     * Creates a cache that uses at most {@code bytesMax} bytes of heap. An event that is larger
     * than this limit is still cached, as the only entry.
     */
    public WireEventCache(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    Event of(KeyEvent event) {
        var cacheKey = new CacheKey(event.change(), event.previous().isPresent());
        CachedEvent before = cache.get(cacheKey);
        if (before != null && before.from().equals(event)) return before.event();
        bytes += OBJECT_BYTES + event.bytes();
        if (bytes > bytesMax) {
            cache.clear();
            bytes = OBJECT_BYTES + event.bytes();
        }
        var now = new CachedEvent(event, encode(event));
        cache.put(cacheKey, now);
        return now.event();
    }

    private static Event encode(KeyEvent event) {
        var key = Payloads.toWire(event.key());
        var onWire = Event.newBuilder();
        event.previous().ifPresent(ended -> onWire.setPrevious(WireKeys.keyValue(key, ended)));
        Optional<Version> version = event.version();
        if (version.isPresent()) {
            return onWire.setType(Event.Type.PUT)
                    .setKv(WireKeys.keyValue(key, version.get()))
                    .build();
        }
        return onWire.setType(Event.Type.DELETE)
                .setKv(KeyValue.newBuilder().setKey(key).setModRevision(event.change().revision()))
                .build();
    }
}
