package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;

import java.util.Optional;
import java.util.OptionalLong;

/** Checks that a connecting node still has its known incarnation (data directory id). */
public final class IncarnationCheck {

    /** Durably records each peer's incarnation (data directory id) at first contact. */
    public interface PeerIncarnations {

        /**
         * Records a new peer's incarnation, or throws {@code UncheckedIOException} if the disk
         * write fails. Returns the recorded incarnation if it differs from this one; otherwise
         * empty.
         */
        Optional<Long> register(NodeId peer, long incarnation);
    }

    private IncarnationCheck() {}

    /**
     * Returns a node's known incarnation (data directory id) if it differs from the one presented.
     * The known id is the one in the log's membership. An uncommitted membership counts too,
     * because a leader has seen that id. If the log has no id for the node, the known id is the one
     * that this node recorded at first contact.
     */
    public static Optional<Long> conflictingIncarnation(
            Members members, NodeId node, long incarnation, PeerIncarnations known) {
        Optional<Long> logged = logged(members, node);
        if (logged.isPresent() && logged.get() != incarnation) return logged;
        // Also store the incarnation outside the log, because its log entry may yet be truncated.
        Optional<Long> registered = known.register(node, incarnation);
        return logged.isPresent() ? Optional.empty() : registered;
    }

    /**
     * Returns the incarnation (data directory id) that the log has for a node, if it differs from
     * the given one. Checks only the log, and does not record the given incarnation.
     */
    public static Optional<Long> conflictInLog(Members members, NodeId node, long incarnation) {
        return logged(members, node).filter(logged -> logged != incarnation);
    }

    private static Optional<Long> logged(Members members, NodeId node) {
        return members.find(node)
                .map(Member::incarnation)
                .filter(OptionalLong::isPresent)
                .map(OptionalLong::getAsLong);
    }
}
