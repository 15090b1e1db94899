package io.quorate.core.command;

/** The coordinator's decision on a transaction across groups. */
public sealed interface Decision {

    Decision COMMIT = new Commit();

    /** All groups have voted yes. */
    record Commit() implements Decision {}

    /** No group applies its part. {@code response} has the cause: a failed compare or a refusal. */
    record Abort(Outcome response) implements Decision {}
}
