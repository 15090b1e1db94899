package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.command.Previous;

/** The filter of a watch: which changes it receives, and which parts of them. */
public record WatchSelector(KeySpan span, Kinds kinds, Previous previous) {

    public enum Kinds {
        ALL,
        PUTS,
        DELETES
    }

    /** Selects all changes in a key range. The events omit the keys' previous versions. */
    public static WatchSelector allOf(KeySpan span) {
        return new WatchSelector(span, Kinds.ALL, Previous.LEFT_OUT);
    }

    public boolean matches(KeyEvent event) {
        return matches(event.row(), event.isDelete());
    }

    /** Whether a put or delete of a key matches. The key is given in its stored form. */
    boolean matches(Bytes row, boolean isDelete) {
        return switch (kinds) {
            case ALL -> span.contains(row);
            case PUTS -> !isDelete && span.contains(row);
            case DELETES -> isDelete && span.contains(row);
        };
    }

    /** The requested parts of a matching event. */
    public KeyEvent project(KeyEvent event) {
        return switch (previous) {
            case WANTED -> event;
            case LEFT_OUT -> event.withoutPrevious();
        };
    }
}
