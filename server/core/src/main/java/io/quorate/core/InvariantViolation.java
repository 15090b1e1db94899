package io.quorate.core;

import java.util.Locale;

/**
 * An invariant is broken, so the state can no longer be trusted. Only the outermost handler of a
 * loop catches this error: it logs the error and ends the node.
 */
public final class InvariantViolation extends Error {

    private static final long serialVersionUID = 1L;

    public InvariantViolation(String facts) {
        super(facts);
    }

    public InvariantViolation(String facts, Throwable cause) {
        super(facts, cause);
    }

    /** Throws if the condition is false. The message is formatted only when throwing. */
    public static void require(boolean holds, String format, Object... facts) {
        if (!holds) throw new InvariantViolation(String.format(Locale.ROOT, format, facts));
    }
}
