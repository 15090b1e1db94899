package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.EngineView;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaInput;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * The leader of group 1 gives each new history of the cluster a random id. The seed is the id of
 * the leader's data directory, which a wipe changes, and the time, in which two copies of one
 * directory differ.
 */
final class HistoryIdProposer {

    private final NodeId self;
    private final EngineView engineView;
    private final KeyValueMachine state;
    private OptionalLong incarnation = OptionalLong.empty();
    private boolean isInFlight;

    HistoryIdProposer(NodeId self, EngineView engineView, KeyValueMachine state) {
        this.self = self;
        this.engineView = engineView;
        this.state = state;
    }

    /** A node announces itself, too, when it starts. */
    void connected(ReplicaInput.PeerConnected peer) {
        if (peer.node().equals(self)) incarnation = OptionalLong.of(peer.incarnation());
    }

    boolean isDue() {
        return !isInFlight
                && incarnation.isPresent()
                && engineView.leads()
                && state.isOfFirstGroup()
                && state.clusterVersion() >= ClusterVersion.WITH_HISTORY_IDS
                && state.lineage().lacksId();
    }

    /** The command that sets the id, if one is due. Empty while such a command is in flight. */
    Optional<Bytes> due(long nowNanos) {
        if (!isDue()) return Optional.empty();
        isInFlight = true;
        long id = new SplittableRandom(incarnation.orElseThrow() ^ nowNanos).nextLong() | 1;
        return Optional.of(CommandCodec.encode(new Command.SetHistoryId(id)));
    }

    /** Records that the command from {@link #due} was applied, or that its outcome is unknown. */
    void finished() {
        isInFlight = false;
    }
}
