package io.quorate.replica;

import io.quorate.core.access.Accounts;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.EngineView;
import io.quorate.core.state.KeyValueMachine;

/**
 * Copies the users and permissions from group 1 into another group's log. That group's leader
 * proposes a copy as soon as its node sees a newer version in group 1. The copy goes ahead of all
 * queued commands. So a command is checked against permissions at least as new as those that the
 * node knew when the command arrived.
 */
final class RightsProposer {

    private final EngineView engineView;
    private final KeyValueMachine state;
    private Accounts newest = Accounts.NONE;

    /** The version of the users and roles that this leader is proposing; 0 if none. */
    private long proposedVersion;

    private long proposedRound;

    RightsProposer(EngineView engineView, KeyValueMachine state) {
        this.engineView = engineView;
        this.state = state;
    }

    void update(Accounts ofFirstGroup) {
        newest = ofFirstGroup;
    }

    /**
     * If this node leads and its group's users and roles are outdated, queues a command that copies
     * them from group 1.
     */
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
