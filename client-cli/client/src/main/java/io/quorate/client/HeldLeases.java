package io.quorate.client;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** All leases that a client renews, including those of locks and elections. Thread-safe. */
final class HeldLeases {

    /** How long a closing client waits for its leases to be released. */
    private static final long RELEASE_SECONDS = 1;

    private final Set<LeaseKeepAlive> leases = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosing;

    /** Adds a lease. If the client is closing, the lease ends at once. */
    void add(LeaseKeepAlive lease) {
        leases.add(lease);
        if (isClosing) {
            var unused = lease.endWithClient();
        }
    }

    void remove(LeaseKeepAlive lease) {
        leases.remove(lease);
    }

    /** Releases all leases. One that cannot be released within a second is left to expire. */
    CompletableFuture<Void> releaseAll() {
        isClosing = true;
        return CompletableFuture.allOf(
                        leases.stream()
                                .map(LeaseKeepAlive::endWithClient)
                                .toArray(CompletableFuture[]::new))
                .exceptionally(endsByItself -> null)
                .completeOnTimeout(null, RELEASE_SECONDS, TimeUnit.SECONDS);
    }
}
