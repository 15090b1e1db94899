package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.dynamo.api.ClusterUpdate;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.RingReplica;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps a node's rings (quorum keyspaces) in sync with group 1. It tells each ring's replica the
 * ring's current configuration and the cluster's voters. It also forwards a replica's request to
 * change its ring to the leader of group 1. The replica repeats that request until the change has
 * happened.
 */
public final class RingReconciler {

    private static final class RingView {
        private final Outbox outbox;
        private final RingReplica replica;
        private long ringVersion = -1;
        private List<NodeId> voters = List.of();
        private KeyspaceLimits limits = KeyspaceLimits.NONE;
        private int clusterVersion = ClusterVersion.WITH_GROUPS;

        RingView(Outbox outbox, RingReplica replica) {
            this.outbox = outbox;
            this.replica = replica;
        }
    }

    private final NodeId self;
    private final GroupScheduler scheduler;
    private final GroupReconciler groups;
    private final Map<GroupId, RingView> views = new TreeMap<>();

    RingReconciler(NodeId self, GroupScheduler scheduler, GroupReconciler groups) {
        this.self = self;
        this.scheduler = scheduler;
        this.groups = groups;
    }

    /** Begins to manage a ring whose replica has just been registered. */
    public void register(GroupId ring, Outbox outbox, RingReplica replica) {
        views.put(ring, new RingView(outbox, replica));
        reconcile();
    }

    /** The limits of a ring's keyspace, as this node's directory has them. */
    public Optional<KeyspaceLimits> limitsOf(GroupId ring) {
        return Optional.ofNullable(views.get(ring)).map(view -> view.limits);
    }

    /** The size of the keys and values that this node holds of each ring. */
    SortedMap<GroupId, Long> sizes() {
        SortedMap<GroupId, Long> sizes = new TreeMap<>();
        views.forEach((ring, view) -> sizes.put(ring, view.replica.status().bytes()));
        return sizes;
    }

    public void unregister(GroupId ring) {
        views.remove(ring);
    }

    void reconcile() {
        if (views.isEmpty()) return;
        Members cluster = groups.first().engine.view().members();
        Directory directory = groups.directory();
        for (KeyspaceLocation location : directory.locations()) {
            GroupId ring = location.group();
            RingView view = views.get(ring);
            if (view == null) continue;
            Ring current = location.ring().orElseThrow();
            var hosts = new TreeSet<>(directory.hostsOf(current, cluster));
            // A former replica drops its rows only if it is among these, and so was not removed.
            if (directory.usesPlacement() && cluster.target().ids().contains(self)) hosts.add(self);
            sendUpdates(ring, view, current, List.copyOf(hosts));
            if (!view.limits.equals(location.keyspace().limits())) {
                view.limits = location.keyspace().limits();
                var quota = new ClusterUpdate.Quota(view.limits.keysMax(), view.limits.bytesMax());
                update(ring, quota);
            }
            adoptIfAhead(ring);
            if (!directory.usesPlacement()) moveToVoters(ring);
        }
    }

    /**
     * Moves a quorum keyspace's replicas to the new primary site after a switchover. It proposes an
     * ordinary keyspace alteration, so the old replicas serve until the move is complete. With
     * placement, the planner does this instead.
     */
    private void moveToVoters(GroupId ring) {
        ManagedGroup firstGroup = groups.first();
        if (!firstGroup.isIdleLeader() || aheadOfDirectory(ring).isPresent()) return;

        Directory applied = firstGroup.state.directory();
        Members cluster = firstGroup.state.members().orElse(Members.NONE);
        Optional<KeyspaceLocation> location = applied.find(ring);
        Optional<Ring.Target> target = location.flatMap(its -> its.move(cluster, applied.zones()));
        if (target.isEmpty()) return;
        OptionalLong same = OptionalLong.empty();
        var limits = new KeyspaceLimits.Alteration(same, same, same);
        var sameLimits = new Command.AlterKeyspace(location.get().keyspace().id(), limits);
        firstGroup.propose(new Command.AlterRing(sameLimits, target));
    }

    private void adoptIfAhead(GroupId ring) {
        ManagedGroup firstGroup = groups.first();
        if (!firstGroup.isIdleLeader()
                || firstGroup.state.clusterVersion() < ClusterVersion.WITH_REPAIRS) return;
        aheadOfDirectory(ring)
                .map(later -> new Command.ChangeRing(ring, new RingChange.Adopt(later)))
                .ifPresent(firstGroup::propose);
    }

    /** The local replica's ring, if it is newer than the one in group 1's keyspace directory. */
    private Optional<Ring> aheadOfDirectory(GroupId ring) {
        Optional<Ring> applied =
                groups.first().state.directory().find(ring).flatMap(KeyspaceLocation::ring);
        return Optional.ofNullable(views.get(ring))
                .map(view -> view.replica.ring())
                .filter(known -> applied.filter(known::isNewerThan).isPresent());
    }

    private void update(GroupId ring, ClusterUpdate update) {
        scheduler.post(ring, new ReplicaInput.RingUpdate(update));
    }

    private void sendUpdates(GroupId group, RingView view, Ring ring, List<NodeId> voters) {
        int version = groups.first().state.clusterVersion();
        if (view.clusterVersion < version && scheduler.allSupport(ring.holders(), version)) {
            view.clusterVersion = version;
            update(group, new ClusterUpdate.VersionChanged(version));
        }
        if (view.ringVersion != ring.version()) {
            view.ringVersion = ring.version();
            // Stay connected to a removed member until it has handed off its rows.
            view.outbox.connect(Members.withoutAddresses(ring.holders(), List.of()));
            update(group, new ClusterUpdate.RingChanged(ring));
        }
        if (!view.voters.equals(voters)) {
            view.voters = voters;
            update(group, new ClusterUpdate.MembersChanged(voters));
        }
    }

    /**
     * Proposes a change that the local replica wants made to its ring (replica set). If this node
     * does not lead group 1, it forwards the change to that group's leader.
     */
    public void requestChange(GroupId ring, RingChange change) {
        EngineView engineView = groups.first().engine.view();
        Optional<NodeId> leader = engineView.leader();
        if (engineView.leads()) proposeChange(ring, change);
        else if (leader.isPresent())
            views.get(ring).outbox.send(ring, leader.get(), new RingChangeRequest(change));
    }

    private void proposeChange(GroupId ring, RingChange change) {
        ManagedGroup firstGroup = groups.first();
        var command = new Command.ChangeRing(ring, change);
        Directory current = firstGroup.state.directory();
        // Place no replica on a new member until group 1 has recorded its zone.
        if (!current.zones().equals(groups.zones())) return;
        // Wait until group 1 has caught up with the local replica's ring version. A
        // change made earlier could reuse a version number for a different ring configuration.
        if (aheadOfDirectory(ring).isPresent()) return;
        Directory changed = current.after(command, firstGroup.state.members().orElse(Members.NONE));
        if (firstGroup.engine.view().leads() && changed.version() > current.version())
            firstGroup.propose(command);
    }

    /**
     * Wraps the mailboxes that receive peer messages. A request to change a ring (a quorum
     * keyspace's replica set) is handled by this class, and all else is passed on.
     *
     * @param outbox sends refusals for rings that are not registered on this node
     */
    public Mailboxes intercept(Mailboxes others, Outbox outbox) {
        return new Mailboxes() {
            @Override
            public void post(GroupId group, ReplicaInput input) {
                if (input instanceof ReplicaInput.FromPeer(NodeId from, RingEnvelope envelope)
                        && !views.containsKey(group))
                    envelope.refusal().ifPresent(refusal -> outbox.send(group, from, refusal));
                if (input instanceof ReplicaInput.FromPeer(NodeId _, RingChangeRequest request))
                    proposeChange(group, request.change());
                else others.post(group, input);
            }

            @Override
            public void postAll(ReplicaInput input) {
                others.postAll(input);
            }
        };
    }
}
