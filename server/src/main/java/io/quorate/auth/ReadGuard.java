package io.quorate.auth;

import io.quorate.call.AccessErrors;
import io.quorate.call.FailureCallback;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.access.Access;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;

import java.util.Optional;

/** Authorizes a read, using the permissions in the same state machine that serves the read. */
public interface ReadGuard {

    Access authorize(KeyValueMachine state, int keyspace);

    /**
     * The keys that the read covers. A linearizable read waits while a cross-group transaction has
     * locked any of these keys.
     */
    default Optional<KeySpan> keys(int keyspace) {
        return Optional.empty();
    }

    /**
     * Whether the read may be served: the client has the right to read, and the keyspace is not
     * being restored or imported. If not, passes the refusal to {@code caller}.
     */
    default boolean admits(KeyValueMachine state, int keyspace, FailureCallback caller) {
        if (!allows(state, keyspace, caller)) return false;
        if (state.loading().isPresent()) caller.refused(KeyspaceErrors.loading());
        return state.loading().isEmpty();
    }

    /** Whether the client has the right to read. If not, passes the refusal to {@code caller}. */
    default boolean allows(KeyValueMachine state, int keyspace, FailureCallback caller) {
        Access access = authorize(state, keyspace);
        if (access != Access.ALLOWED) caller.refused(AccessErrors.of(access));
        return access == Access.ALLOWED;
    }
}
