package io.quorate.verify.watch;

import java.util.List;
import java.util.Optional;

/** What a watcher received in one update. */
public sealed interface Shown {

    /** The changes of one revision. */
    record Revision(long revision, List<Event> events) implements Shown {

        /** Copies the list. */
        public Revision {
            events = List.copyOf(events);
        }
    }

    /** A progress notification: all changes up to a revision have been sent. */
    record Mark(long through) implements Shown {}

    /**
     * A change of one key. {@code value} is empty for a delete. {@code previous} is empty if there
     * was no earlier value, or if the watcher did not request it.
     */
    record Event(String key, Optional<String> value, Optional<String> previous) {}
}
