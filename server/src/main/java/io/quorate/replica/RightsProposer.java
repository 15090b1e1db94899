package io.quorate.replica;

import io.quorate.core.access.Accounts;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.EngineView;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaInput;

import java.util.Optional;

/**
 * Decides when the leader of a group other than 1 proposes a new copy of the rights: as soon as
 * this node's group 1 has newer ones, and before the commands that wait. So no command is judged by
 * older rights than those by which this node took it.
 */
final class RightsProposer {

    private final EngineView engineView;
    private final KeyValueMachine state;
    private Accounts newest = Accounts.NONE;

    /** The version whose entry is in flight, and the round that proposed it. */
    private long proposedVersion;

    private long proposedRound;

    RightsProposer(EngineView engineView, KeyValueMachine state) {
        this.engineView = engineView;
        this.state = state;
    }

    void update(Accounts ofFirstGroup) {
        newest = ofFirstGroup;
    }

    /** The entry with the copy, if one is due. */
    Optional<ReplicaInput.Write> due(LogTimeProposer.InternalWrites internal) {
        long version = newest.version();
        long round = engineView.round();
        boolean isDue =
                version > state.accounts().version()
                        && (version != proposedVersion || round != proposedRound)
                        && engineView.leads()
                        && state.clusterVersion() >= ClusterVersion.WITH_USERS;
        if (!isDue) return Optional.empty();
        proposedVersion = version;
        proposedRound = round;
        var command = new Command.SetRights(newest.copyFor(state.keyspaces()::isLive));
        return Optional.of(
                internal.of(
                        CommandCodec.encode(command),
                        () -> {
                            if (version == proposedVersion && round == proposedRound)
                                proposedVersion = 0;
                        }));
    }
}
