package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.List;
import java.util.Optional;

/**
 * A live view of an engine's role, term and indexes, which its driver reads at every step. Reading
 * it costs nothing, but only the engine's own thread may do so. Other threads use {@link
 * EngineStatus}, which is a copy.
 */
public interface EngineView {

    EngineStatus.Role role();

    /** The engine's current term or ballot round. */
    long round();

    /** The leader that the engine knows, which may be the engine's own node. */
    Optional<NodeId> leader();

    long commitIndex();

    /** The index of the engine's last log entry, committed or not. */
    long lastIndex();

    /** A copy of the log above the commit index. */
    default LogTail tail() {
        return new LogTail(EngineKind.RAFT, List.of());
    }

    /** The entry that is applied if {@code committed} follows the applied entry {@code before}. */
    default Entry asApplied(LogId before, Entry committed) {
        return committed;
    }

    /** The membership in force. The same object is returned until the members change. */
    Members members();

    /** Whether a response to this read round may still be needed. If not, it can be dropped. */
    default boolean awaitsReadRound(long round) {
        return true;
    }

    default boolean leads() {
        return role() == EngineStatus.Role.LEADER;
    }
}
