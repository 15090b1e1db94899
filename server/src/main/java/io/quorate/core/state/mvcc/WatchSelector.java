package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;

/**
 * The filter of a watch: which changes it receives, and which parts of them.
 *
 * @param span the keys
 * @param kinds puts, deletes or both
 * @param previous whether events contain the key's previous version
 */
public record WatchSelector(KeySpan span, Kinds kinds, Previous previous) {

    /** Kinds of changes. */
    public enum Kinds {
        /** Puts and deletes. */
        ALL,
        /** Only puts. */
        PUTS,
        /** Only deletes. */
        DELETES
    }

    /** Whether events contain the key's previous version. */
    public enum Previous {
        /** Events include the previous version. */
        SHOWN,
        /** Events omit the previous version. */
        LEFT_OUT
    }

    /** All changes of the keys, without previous versions. */
    public static WatchSelector allOf(KeySpan span) {
        return new WatchSelector(span, Kinds.ALL, Previous.LEFT_OUT);
    }

    /** Whether an event matches. */
    public boolean matches(KeyEvent event) {
        return matchesKind(event.isDelete()) && span.contains(event.row());
    }

    /**
     * Whether a change of a key matches. The key is given as its row key in LATEST, the column
     * family of current versions.
     */
    boolean matches(Bytes row, boolean isDelete) {
        return matchesKind(isDelete) && span.contains(row);
    }

    private boolean matchesKind(boolean isDelete) {
        return switch (kinds) {
            case ALL -> true;
            case PUTS -> !isDelete;
            case DELETES -> isDelete;
        };
    }

    /** The requested parts of a matching event. */
    public KeyEvent project(KeyEvent event) {
        return switch (previous) {
            case SHOWN -> event;
            case LEFT_OUT -> event.withoutPrevious();
        };
    }
}
