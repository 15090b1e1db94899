package io.quorate.core.store;

import java.util.Optional;

/**
 * A file of a store fails its checksum, or is missing. The store has recorded that as its {@link
 * Store#damage}, from which its replica learns of it. So a caller only has to give up its own work,
 * as it does if the store was closed.
 */
public final class StoreDamagedException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    /** {@code damage} says what is wrong, and in which file or directory. */
    public StoreDamagedException(String damage) {
        super(damage);
    }

    /** The damage that caused a failure, such as that of opening a store; empty if none did. */
    public static Optional<String> damageOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StoreDamagedException) return Optional.of(cause.getMessage());
        }
        return Optional.empty();
    }
}
