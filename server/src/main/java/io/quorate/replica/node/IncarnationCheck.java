package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;

import java.util.Optional;

/**
 * Checks that a connecting node has the incarnation, that is the data directory, by which it is
 * known.
 */
public final class IncarnationCheck {

    /** Remembers durably the data directory with which each peer was first met. */
    public interface PeerIncarnations {

        /**
         * Looks up a peer, and registers it if it is new.
         *
         * @return empty if the incarnation is the peer's known one, or its first, which is
         *     remembered from now on; else the incarnation that is known
         * @throws java.io.UncheckedIOException if the disk cannot remember the peer now
         */
        Optional<Long> register(NodeId peer, long incarnation);
    }

    private IncarnationCheck() {}

    /**
     * Returns the incarnation by which a node is known, if it differs from the one that it comes
     * with. For a member, the incarnation in the log counts, whether or not its entry is committed,
     * since a leader had met the member by then. For a node that the log does not name, this node's
     * own record counts.
     */
    public static Optional<Long> conflictingIncarnation(
            Members members, NodeId node, long incarnation, PeerIncarnations known) {
        var recorded = members.find(node).stream().flatMapToLong(it -> it.incarnation().stream());
        var logged = recorded.findAny();
        if (logged.isPresent() && logged.getAsLong() != incarnation) {
            return Optional.of(logged.getAsLong());
        }
        // It is registered in any case, because the entry may still be truncated.
        Optional<Long> registered = known.register(node, incarnation);
        return logged.isPresent() ? Optional.empty() : registered;
    }
}
