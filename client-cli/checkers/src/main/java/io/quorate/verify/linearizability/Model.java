package io.quorate.verify.linearizability;

import io.quorate.verify.Operation;

import java.util.List;
import java.util.Optional;

/**
 * The sequential specification of one object: how each operation changes the object's state, and
 * which responses are possible in each state. A state {@code S} is immutable and compared by value.
 */
public interface Model<S> {

    /** The state before the first operation. */
    S initial();

    /**
     * The state after an operation; empty if the operation cannot give its response in {@code
     * state}. The operation's outcome is either ok or unknown. If it is unknown, the operation is
     * assumed to take effect now, and any response is allowed.
     */
    Optional<S> step(S state, Operation operation);

    /**
     * A unique name for a state that the object enters at most once, such as a value that only one
     * put stores; empty if the state may recur. Names only speed up the search.
     */
    default Optional<String> name(S state) {
        return Optional.empty();
    }

    /**
     * The {@link #name} of the state that the object must have been in to give this operation's
     * response. Empty if the response does not point to exactly one named state.
     */
    default Optional<String> nameNeeded(Operation operation) {
        return Optional.empty();
    }

    /**
     * The value that reveals in later responses that this write took effect, such as the element
     * that an append adds. Empty if no response can reveal the write.
     */
    default Optional<String> mark(Operation operation) {
        return Optional.empty();
    }

    /**
     * The written values that this operation's response shows. Each proves that the write of that
     * value took effect.
     */
    default List<String> marksSeen(Operation operation) {
        return List.of();
    }

    /**
     * Whether the checker may drop a write with an unknown outcome if no response contains its
     * value. That is safe only if responses cannot reveal the write in any other way.
     */
    default boolean isUnseenWithoutTrace(List<Operation> operations) {
        return false;
    }
}
