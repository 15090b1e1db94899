package io.quorate.client;

/**
 * A connection to one endpoint that carries only watches, so that a slow consumer delays no other
 * call. Owned by the event loop.
 */
final class WatchConnection {

    /**
     * The most watches per connection. A server allows 10,000, but with fewer, a broken connection
     * interrupts fewer watches.
     */
    static final int WATCHES_MAX = 1_000;

    private final Link link;
    private int watches;

    WatchConnection(Link link) {
        this.link = link;
    }

    Link link() {
        return link;
    }

    boolean hasCapacity() {
        return watches < WATCHES_MAX;
    }

    void began() {
        watches++;
    }

    void ended() {
        watches--;
    }
}
