package io.quorate.core.engine;

import java.util.List;

/**
 * The entries of a log above its commit index. Any of them may have been acknowledged.
 *
 * @param entries those that are in memory, ascending. Under Raft, the missing ones are in the
 *     journal. Under Paxos, a missing one is a slot in which the node has accepted nothing
 */
public record LogTail(EngineKind engine, List<Accepted> entries) {

    /** An entry, and the last round in which a node accepted it. Under Raft that is its term. */
    public record Accepted(Entry entry, long round) {}
}
