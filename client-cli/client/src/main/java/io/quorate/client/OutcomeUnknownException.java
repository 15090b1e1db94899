package io.quorate.client;

import io.quorate.client.core.Failure;

import java.util.Optional;

/** The operation may have taken effect, or may still do so. Check with a read before you retry. */
public final class OutcomeUnknownException extends KvException {

    private static final long serialVersionUID = 1L;

    OutcomeUnknownException(Failure failure) {
        super(failure);
    }

    /**
     * The write's causal context, if a quorum keyspace stored it on fewer than W replicas. A retry
     * with this context replaces the partial write, instead of becoming its sibling.
     */
    public Optional<KeyContext> context() {
        return ofRing().map(Header::context);
    }
}
