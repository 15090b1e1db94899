package io.quorate.verify.session;

import io.quorate.verify.Operation;

import java.util.Set;

/** Says which guarantees apply to an operation. They may differ between sessions. */
public interface Promises {

    /** Whether this session guarantee applies to the operation. */
    boolean isPromised(Operation operation, Guarantee guarantee);

    /** Gives all operations the same guarantees. */
    static Promises ofAll(Set<Guarantee> guarantees) {
        return (_, guarantee) -> guarantees.contains(guarantee);
    }
}
