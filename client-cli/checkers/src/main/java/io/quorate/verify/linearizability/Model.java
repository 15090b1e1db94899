package io.quorate.verify.linearizability;

import io.quorate.verify.Operation;

import java.util.List;
import java.util.Optional;

/**
 * The sequential specification of one object: how each operation changes its state, and which
 * responses are possible there.
 *
 * @param <S> the state; immutable, with equality by value
 */
public interface Model<S> {

    /** The state before the first operation. */
    S initial();

    /**
     * The state after an operation whose outcome is ok or unknown. An unknown operation took effect
     * here, with any response.
     *
     * @return empty if the operation cannot have this response in this state
     */
    Optional<S> step(S state, Operation operation);

    /** The name of a state that occurs at most once; empty if the state may occur again. */
    Optional<String> name(S state);

    /** The {@link #name} of the only state in which an operation can have had its response. */
    Optional<String> nameNeeded(Operation operation);

    /**
     * The mark that replies show if this operation took effect; empty if replies cannot show that.
     */
    Optional<String> mark(Operation operation);

    /** The marks in this operation's reply: the operations that it proves to have taken effect. */
    List<String> marksSeen(Operation operation);

    /**
     * Whether an unknown operation can be left out of the history if no reply shows its mark. That
     * holds if no reply shows its effect in another way either.
     */
    boolean isUnseenWithoutTrace(List<Operation> operations);
}
