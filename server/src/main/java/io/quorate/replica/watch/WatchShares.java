package io.quorate.replica.watch;

import io.quorate.core.Share;

/**
 * A group's shares of the node's {@link WatchLimits}.
 *
 * @param watches the open watches
 * @param recent the bytes of recent changes
 */
public record WatchShares(Share watches, Share recent) {

    /** For the first group of a node. */
    public static WatchShares of(WatchLimits limits) {
        return new WatchShares(Share.of(limits.watchesMax()), Share.of(limits.recentBytes()));
    }

    /** For another group of the same node. */
    public WatchShares another() {
        return new WatchShares(watches.another(), recent.another());
    }
}
