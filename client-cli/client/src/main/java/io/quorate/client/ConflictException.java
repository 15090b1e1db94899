package io.quorate.client;

import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.Failures;

/**
 * A get found several concurrent values of a key in a quorum keyspace. Merge the values, and put
 * the result with their causal context. {@link Kv#siblings} reads such values without throwing.
 */
public final class ConflictException extends NotDoneException {

    private static final long serialVersionUID = 1L;

    private final transient Siblings siblings;

    ConflictException(Siblings siblings) {
        super(
                Failures.notDone(
                        Reason.CONFLICT, "the key has " + siblings.values().size() + " values"));
        this.siblings = siblings;
        setRingHeader(siblings.header());
    }

    /** The values and their causal context. Java serialization of this exception drops them. */
    public Siblings siblings() {
        return siblings;
    }
}
