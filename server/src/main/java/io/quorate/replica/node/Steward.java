package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.core.state.KeyValueMachine;

import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reconciles a node's groups with group 1. It makes the node host what the directory names, makes the groups that the node leads follow the cluster's members, and balances their leaders. It keeps no plan: each run compares the actual state with the desired one, so any node continues another's work.
 */
public final class Steward {

    /** The least time between two reconciliations. */
    private static final long LOOK_NANOS = 100_000_000;

    /** How long group 1 may have no leader: far longer than an election takes. */
    private static final long STRANDED_NANOS = 5_000_000_000L;

    /** The node. It opens and closes replicas. */
    public interface Host {

        /**
         * Stores a directory durably, and then hosts its groups and rings and no others. This may take a
         * while.
         *
         * @param epoch that of group 1, with which new groups begin
         */
        void follow(Directory directory, long epoch);

        /** The zones that this node and its peers have announced; empty for one that has none. */
        Map<NodeId, String> toldZones();
    }

    private final Residents residents;
    private final Host host;
    private final Spreading spreading;
    private final Rings rings;

    /** The newest first, because it has the fewest clients that a leadership transfer would disturb. */
    private final SortedMap<GroupId, Ward> wards = new TreeMap<>(Comparator.reverseOrder());

    private Directory directory;
    private long nextLookNanos = Long.MIN_VALUE;
    private long strandedNanos = Long.MAX_VALUE;

    /**
     * @param stored the directory that the host has stored last
     */
    public Steward(NodeId self, Directory stored, Residents residents, Host host) {
        this.directory = stored;
        this.residents = residents;
        this.host = host;
        this.rings = new Rings(residents, this::first, this::directory, this::zones);
        this.spreading = new Spreading(self);
    }

    /** Manages a consensus group from now on. Group 1 comes before the first reconciliation. */
    public void careFor(GroupId group, Engine engine, KeyValueMachine state) {
        wards.put(group, new Ward(group, engine, state, residents));
    }

    /** The reconciler of the rings. */
    public Rings rings() {
        return rings;
    }

    /** Stops managing a group that was unregistered. */
    public void forget(GroupId group) {
        wards.remove(group);
    }

    /**
     * The newest directory that this node has seen. After a restart, group 1 replays older ones. To
     * follow them would bring ended groups back, without their votes.
     */
    public Directory directory() {
        Directory applied = first().state.directory();
        return applied.edition() > directory.edition() ? applied : directory;
    }

    /** The members' zones, as far as this node knows them. The directory may not have them yet. */
    public Zones zones() {
        Members cluster = first().engine.bearings().members();
        return first().state.directory().zones().updated(cluster.ids(), host.toldZones());
    }

    private Ward first() {
        return wards.get(GroupId.FIRST);
    }

    /** Does what is due. The loop calls this after each pass, and several times a second. */
    public void look(long nowNanos) {
        Directory newest = directory();
        if (newest.edition() != directory.edition()) {
            directory = newest;
            host.follow(newest, first().state.epoch());
        }
        if (nowNanos < nextLookNanos) return;
        nextLookNanos = nowNanos + LOOK_NANOS;
        if (first().isAtHand()) recordZones();
        if (directory.homes().isEmpty()) return;
        rings.look();
        Members cluster = first().state.members().orElse(Members.NONE);
        if (first().isAtHand()) freeNames();
        for (Home home : first().state.directory().homes()) {
            Ward ward = wards.get(home.group());
            if (ward != null && ward.isAtHand()) ward.follow(cluster);
            if (ward != null && ward.isAtHand()) raiseVersion(ward);
        }
        leaveIfStranded(nowNanos);
        var voters = new TreeSet<>(first().engine.bearings().members().nextVoters());
        voters.retainAll(residents.connected());
        voters.removeIf(voter -> !first().mayLead(voter));
        spreading.look(wards.values(), voters);
        wards.values().forEach(Ward::lookEnds);
    }

    /** Group 1 does not wait for a node that it has removed, but this group may still have it. */
    private void raiseVersion(Ward ward) {
        int version = first().state.clusterVersion();
        if (ward.state.clusterVersion() < version
                && residents.allUnderstand(ward.engine.bearings().members().ids(), version))
            ward.propose(new Command.RaiseVersion(version));
    }

    private void recordZones() {
        KeyValueMachine state = first().state;
        if (state.clusterVersion() < ClusterVersion.WITH_GROUPS) return;
        Zones zones = zones();
        if (!zones.equals(state.directory().zones())) first().propose(new Command.SetZones(zones));
    }

    /** A keyspace ends in its own log first, so no write there succeeds after its name is free. */
    private void freeNames() {
        for (Home home : first().state.directory().homes()) {
            Ward ward = wards.get(home.group());
            int keyspace = home.keyspace().id();
            if (ward != null && ward.state.keyspaces().isDeleted(keyspace)) {
                first().propose(new Command.DeleteKeyspace(keyspace));
            }
        }
    }

    /**
     * A removed node may never learn of its removal, and then its groups would never follow. So a
     * node transfers their leadership when it has lost contact with group 1.
     */
    private void leaveIfStranded(long nowNanos) {
        Bearings cluster = first().engine.bearings();
        if (cluster.leader().isPresent()) strandedNanos = Long.MAX_VALUE;
        else strandedNanos = Math.min(strandedNanos, nowNanos + STRANDED_NANOS);
        if (nowNanos < strandedNanos && cluster.role() != EngineStatus.Role.OUTSIDER) return;
        strandedNanos = Long.MAX_VALUE;
        for (Ward ward : wards.values()) {
            if (ward.isAtHand())
                ward.heir(cluster.members(), residents.connected()).ifPresent(ward::handOver);
        }
    }
}
