package io.quorate.replica;

import io.quorate.core.access.Accounts;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.EngineView;
import io.quorate.core.state.KeyValueMachine;

/**
 * Copies the users and permissions from group 1 into another group's log. That group's leader
 * proposes a copy as soon as this node's group 1 has a newer version, ahead of the queued commands.
 * So no command is authorized by older permissions than those under which this node accepted it.
 */
final class RightsProposer {

    private final EngineView engineView;
    private final KeyValueMachine state;
    private Accounts newest = Accounts.NONE;

    /** The permissions version that is being proposed, and the round of that proposal. */
    private long proposedVersion;

    private long proposedRound;

    RightsProposer(EngineView engineView, KeyValueMachine state) {
        this.engineView = engineView;
        this.state = state;
    }

    void update(Accounts ofFirstGroup) {
        newest = ofFirstGroup;
    }

    /** Queues the command that copies newer permissions into this group, if one is due. */
    void proposeIfDue(ProposalQueue writes) {
        long version = newest.version();
        long round = engineView.round();
        boolean isDue =
                version > state.accounts().version()
                        && (version != proposedVersion || round != proposedRound)
                        && engineView.leads()
                        && state.clusterVersion() >= ClusterVersion.WITH_USERS;
        if (!isDue) return;
        proposedVersion = version;
        proposedRound = round;
        var command = new Command.SetRights(newest.copyFor(state.keyspaces()::isLive));
        writes.enqueueFirst(
                CommandCodec.encode(command),
                () -> {
                    if (version == proposedVersion && round == proposedRound) proposedVersion = 0;
                });
    }
}
