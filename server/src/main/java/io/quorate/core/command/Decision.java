package io.quorate.core.command;

/** The coordinator's decision on a transaction across groups. */
public sealed interface Decision {

    Decision COMMIT = new Commit();

    /** All groups have voted yes. */
    record Commit() implements Decision {}

    /**
     * No part takes effect.
     *
     * @param response tells the caller why: an {@link Outcome.Unmet} or an {@link Outcome.Refused}
     */
    record Abort(Outcome response) implements Decision {}
}
