package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Member;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaInput;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Rolling upgrades: the leader raises the {@link ClusterVersion} as soon as every member, including
 * learners, is connected and supports a higher one. An absent member blocks the upgrade, because it
 * may return with an older release. Only group 1 decides, because only its version keeps nodes with
 * older releases out of the cluster. The other groups adopt that version.
 */
final class VersionUpgrader {

    private final EngineView engineView;
    private final KeyValueMachine state;
    private final Map<NodeId, Integer> supported = new TreeMap<>();
    private boolean isInFlight;

    VersionUpgrader(EngineView engineView, KeyValueMachine state) {
        this.engineView = engineView;
        this.state = state;
    }

    void connected(ReplicaInput.PeerConnected peer) {
        supported.put(peer.node(), peer.clusterVersion());
    }

    void disconnected(NodeId peer) {
        supported.remove(peer);
    }

    /**
     * The command that raises the cluster version, if this node leads group 1 and all members
     * support a higher version. Empty while such a command is in flight.
     */
    Optional<Bytes> due() {
        if (!isDue()) return Optional.empty();
        isInFlight = true;
        return Optional.of(CommandCodec.encode(new Command.RaiseVersion(supportedByAll())));
    }

    boolean isDue() {
        if (isInFlight || !engineView.leads() || !state.isOfFirstGroup()) return false;
        int version = state.clusterVersion();
        return version < ClusterVersion.NEWEST && version < supportedByAll();
    }

    /** Records that the command from {@link #due} was applied, or that its outcome is unknown. */
    void finished() {
        isInFlight = false;
    }

    private int supportedByAll() {
        int common = ClusterVersion.NEWEST;
        for (Member member : engineView.members().members()) {
            common = Math.min(common, supported.getOrDefault(member.id(), ClusterVersion.FIRST));
        }
        return common;
    }
}
