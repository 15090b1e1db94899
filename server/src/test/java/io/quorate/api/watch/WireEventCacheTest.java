package io.quorate.api.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.quorate.core.Bytes;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.row.ChangeId;

import org.junit.jupiter.api.Test;

import java.util.Optional;

class WireEventCacheTest {

    private final WireEventCache events = new WireEventCache(1 << 20);

    private static KeyEvent delete(long revision, String key) {
        Bytes row = KeySpan.ofKey(1, Bytes.utf8(key)).from();
        return new KeyEvent(ChangeId.first(revision), row, Optional.empty(), Optional.empty());
    }

    /** By their keys and values alone, 15,000 of them would fit. */
    @Test
    void smallEventsCountWithTheirObjects() {
        var first = events.of(delete(1, "k"));
        assertSame(first, events.of(delete(1, "k")));
        for (int revision = 2; revision < 2_000; revision++) events.of(delete(revision, "k"));
        assertNotSame(first, events.of(delete(1, "k")));
    }

    @Test
    void theSameRevisionOfAnotherGroupIsAnotherEvent() {
        events.of(delete(1, "a"));
        assertEquals("b", events.of(delete(1, "b")).getKv().getKey().toStringUtf8());
    }
}
