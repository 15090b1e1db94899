package io.quorate.client;

import io.quorate.client.core.Failure;

import java.util.Optional;

/** The operation may have taken effect, or may still take effect. Read before you send it again. */
public final class OutcomeUnknownException extends KvException {

    private static final long serialVersionUID = 1L;

    OutcomeUnknownException(Failure failure) {
        super(failure);
    }

    /**
     * Present if a quorum keyspace has the write on fewer than W replicas. A write with this
     * context replaces it, and so does not become its sibling.
     */
    public Optional<KeyContext> context() {
        return ofRing().map(Header::context);
    }
}
