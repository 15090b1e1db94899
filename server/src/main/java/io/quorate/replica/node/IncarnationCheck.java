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
        Optional<Long> conflict = conflictInLog(members, node, incarnation);
        if (conflict.isPresent()) return conflict;
        // It is registered in any case, because the entry may still be truncated.
        Optional<Long> registered = known.register(node, incarnation);
        return logged(members, node).isPresent() ? Optional.empty() : registered;
    }

    /** The same by the log alone. It registers nothing. */
    public static Optional<Long> conflictInLog(Members members, NodeId node, long incarnation) {
        return logged(members, node).filter(logged -> logged != incarnation);
    }

    private static Optional<Long> logged(Members members, NodeId node) {
        return members.find(node).flatMap(it -> it.incarnation().stream().boxed().findAny());
    }
}
