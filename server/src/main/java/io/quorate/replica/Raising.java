package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.Member;
import io.quorate.core.state.KeyValueMachine;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * For rolling upgrades: decides when a leader raises the {@link ClusterVersion}: as soon as every member, including
 * learners, is connected and has announced that it supports a higher one. An absent member may return
 * with an older release, so the version stays as it is without it. Only group 1 decides so, because
 * only its version keeps older releases out. The other groups follow it.
 */
final class Raising {

    private final Bearings bearings;
    private final KeyValueMachine state;
    private final Map<NodeId, Integer> understood = new TreeMap<>();
    private boolean isUnderWay;

    Raising(Bearings bearings, KeyValueMachine state) {
        this.bearings = bearings;
        this.state = state;
    }

    /**
     * Notes which members introduce themselves and which connections close, and ignores all other inputs.
     */
    void hear(Arrival arrival) {
        if (arrival instanceof Arrival.Met met) understood.put(met.node(), met.clusterVersion());
        else if (arrival instanceof Arrival.PeerClosed closed) understood.remove(closed.peer());
    }

    /** The command that raises the version, if it is time for one and none is in flight. */
    Optional<Bytes> due() {
        if (!isDue()) return Optional.empty();
        isUnderWay = true;
        return Optional.of(CommandCodec.encode(new Command.RaiseVersion(understoodByAll())));
    }

    boolean isDue() {
        if (isUnderWay || !bearings.leads() || !state.isOfFirstGroup()) return false;
        int version = state.clusterVersion();
        return version < ClusterVersion.NEWEST && version < understoodByAll();
    }

    /** The command was applied, or its outcome is unknown. */
    void over() {
        isUnderWay = false;
    }

    private int understoodByAll() {
        int common = ClusterVersion.NEWEST;
        for (Member member : bearings.members().members()) {
            common = Math.min(common, understood.getOrDefault(member.id(), ClusterVersion.FIRST));
        }
        return common;
    }
}
