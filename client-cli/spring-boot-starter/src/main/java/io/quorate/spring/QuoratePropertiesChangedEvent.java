package io.quorate.spring;

import java.util.Set;

/**
 * Keys of an imported prefix have changed, and the {@code Environment} has their new values.
 * Listeners run on the prefix's thread, and delay its next change until they return.
 *
 * @param prefix the prefix, such as {@code config/shop/}
 * @param names the properties that were added, changed or removed
 */
public record QuoratePropertiesChangedEvent(String prefix, Set<String> names) {

    /** Copies the names. */
    public QuoratePropertiesChangedEvent {
        names = Set.copyOf(names);
    }
}
