package io.quorate.verify.watch;

import java.util.List;

/**
 * What one watcher requested and received, across all its streams.
 *
 * @param start the first key
 * @param end the exclusive end of the range; empty for no end
 * @param from the first revision that it requested; 0 for changes from now on
 * @param floor the highest revision that was known to exist when the watch began; a watch from now
 *     on must show only later ones
 * @param kinds the changes that it requested
 * @param previous whether it requested the previous value of each change
 * @param shown the updates that it received, in order
 */
public record Watched(
        String name,
        String start,
        String end,
        long from,
        long floor,
        Kinds kinds,
        Previous previous,
        List<Shown> shown) {

    /** Kinds of changes. */
    public enum Kinds {
        /** Puts and deletes. */
        ALL,
        /** Puts alone. */
        PUTS,
        /** Only deletes. */
        DELETES
    }

    /** Whether a watcher requested previous values. */
    public enum Previous {
        /** Events include the previous value. */
        SHOWN,
        /** Events omit the previous value. */
        LEFT_OUT
    }

    public Watched {
        shown = List.copyOf(shown);
    }

    /** Whether this change matches the watch's key range and kinds of changes. */
    boolean wants(Change change) {
        boolean isWantedKind =
                switch (kinds) {
                    case ALL -> true;
                    case PUTS -> change.value().isPresent();
                    case DELETES -> change.value().isEmpty();
                };
        return isWantedKind
                && change.key().compareTo(start) >= 0
                && (end.isEmpty() || change.key().compareTo(end) < 0);
    }
}
