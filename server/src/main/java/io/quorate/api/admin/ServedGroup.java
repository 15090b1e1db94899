package io.quorate.api.admin;

import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.core.NodeId;
import io.quorate.core.command.Keyspace;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.watch.WatchHub;
import io.quorate.v1.ResponseHeader;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The parts of one consensus group that its services use. Access them only on the event loop.
 *
 * @param self the id of this node's replica in the group
 */
public record ServedGroup(
        GroupId id,
        NodeId self,
        EngineKind engine,
        EngineView engineView,
        Duration electionTimeout,
        ReplicaMailbox mailbox,
        KeyValueMachine state,
        WatchHub watches,
        SnapshotSource snapshots,
        Supplier<JournalStats> journal,
        Supplier<Condition> condition) {

    /**
     * The replica's problems.
     *
     * @param health the worst problem only
     * @param isCorrupt whether the replica's data is corrupt, even if {@code health} names a worse
     *     problem
     * @param isDormant whether the replica's store could not be opened, even if {@code health}
     *     names a worse problem
     */
    public record Condition(ReplicaHealth health, boolean isCorrupt, boolean isDormant) {}

    /** The keyspace with this name, if its keys are in this group. */
    public Optional<Keyspace> keyspace(String name, Directory newest) {
        return state.keyspaces()
                .named(name)
                .filter(_ -> state.directory().named(name).or(() -> newest.named(name)).isEmpty());
    }

    /**
     * Whether this replica accepts client calls. In a group that runs on all members, every voter
     * and learner accepts calls. In a group that runs on only some members, a new replica that is
     * still being moved to this node does not accept calls yet.
     */
    public boolean serves(Directory newest) {
        Members members = engineView.members();
        return members.hasVote(self)
                || newest.replicasOf(id)
                        .map(set -> set.isServedBy(self, members))
                        .orElseGet(() -> members.find(self).isPresent());
    }

    ReplicaPosition position() {
        return ReplicaPosition.of(engineView.round(), state);
    }

    /** The response header for an eventually consistent read of this member's replica. */
    public ResponseHeader header(ResponseHeaders headers) {
        return headers.ofRead(position(), ReplicaInput.ReadLevel.EVENTUAL);
    }

    /** Throws a gRPC error unless this member leads the group. */
    void requireLeader(GrpcErrors failures) {
        if (!engineView.leads()) throw failures.of(new Failure.NotLeader(engineView.leader()));
    }
}
