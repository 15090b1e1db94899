package io.quorate.core.command;

/** The coordinator's decision on a transaction across groups. */
public sealed interface Decision {

    Decision COMMIT = new Commit();

    /** All groups have voted yes. */
    record Commit() implements Decision {}

    /** No group applies its part. The response, an unmet compare or a refusal, says why. */
    record Abort(Outcome response) implements Decision {}
}
