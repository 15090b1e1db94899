package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Home;
import io.quorate.core.dynamo.Letter;
import io.quorate.core.dynamo.Surroundings;
import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.replica.Arrival;
import io.quorate.replica.Outbox;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Reconciles a node's rings with group 1. It notifies each ring's replica of its ring and the voters, and forwards the changes that replicas request to the leader. They repeat a request until the change has happened.
 */
public final class Rings {

    private static final class Told {
        private final Outbox outbox;
        private long edition = -1;
        private List<NodeId> voters = List.of();
        private int clusterVersion = ClusterVersion.WITH_GROUPS;

        Told(Outbox outbox) {
            this.outbox = outbox;
        }
    }

    private final Residents residents;
    private final Supplier<Ward> first;
    private final Supplier<Directory> directory;
    private final Supplier<Zones> zones;
    private final Map<GroupId, Told> held = new TreeMap<>();

    Rings(
            Residents residents,
            Supplier<Ward> first,
            Supplier<Directory> directory,
            Supplier<Zones> zones) {
        this.residents = residents;
        this.first = first;
        this.directory = directory;
        this.zones = zones;
    }

    /** Begins to manage a ring whose replica has just been registered. */
    public void careFor(GroupId ring, Outbox outbox) {
        held.put(ring, new Told(outbox));
        look();
    }

    /** Stops managing a ring that was unregistered. */
    public void forget(GroupId ring) {
        held.remove(ring);
    }

    void look() {
        if (held.isEmpty()) return;
        List<NodeId> voters = List.copyOf(first.get().engine.bearings().members().voters());
        for (Home home : directory.get().homes()) {
            Told told = held.get(home.group());
            if (told != null) tell(home.group(), told, home.ring().orElseThrow(), voters);
        }
    }

    private void tell(GroupId group, Told told, Ring ring, List<NodeId> voters) {
        int version = first.get().state.clusterVersion();
        if (told.clusterVersion < version && residents.allUnderstand(ring.holders(), version)) {
            told.clusterVersion = version;
            residents.post(group, new Arrival.AroundRing(new Surroundings.VersionIs(version)));
        }
        if (told.edition != ring.edition()) {
            told.edition = ring.edition();
            // A removed member keeps its links until it has transferred its rows.
            told.outbox.connect(Members.withoutAddresses(ring.holders(), List.of()));
            residents.post(group, new Arrival.AroundRing(new Surroundings.RingIs(ring)));
        }
        if (!told.voters.equals(voters)) {
            told.voters = voters;
            residents.post(group, new Arrival.AroundRing(new Surroundings.MembersAre(voters)));
        }
    }

    /** A replica on this node requests a change. */
    public void ask(GroupId ring, RingChange change) {
        Bearings bearings = first.get().engine.bearings();
        if (bearings.leads()) grant(ring, change);
        else
            bearings.leader()
                    .ifPresent(
                            leader ->
                                    held.get(ring).outbox.send(ring, leader, new Petition(change)));
    }

    private void grant(GroupId ring, RingChange change) {
        Ward ward = first.get();
        var command = new Command.ChangeRing(ring, change);
        Directory now = ward.state.directory();
        // A newcomer's zone must be in the log before it is given a copy.
        if (!now.zones().equals(zones.get())) return;
        Directory then = now.after(command, ward.state.members().orElse(Members.NONE));
        if (ward.engine.bearings().leads() && then.edition() > now.edition()) ward.propose(command);
    }

    /**
     * Mailboxes for the messages of peers, which intercept requests to change a ring and pass on everything else.
     *
     * @param outbox for the responses of rings that are not registered yet, or not any more
     */
    public Mailboxes before(Mailboxes others, Outbox outbox) {
        return new Mailboxes() {
            @Override
            public void post(GroupId group, Arrival arrival) {
                if (arrival instanceof Arrival.FromPeer(NodeId from, Letter letter)
                        && !held.containsKey(group))
                    letter.refusal().ifPresent(refusal -> outbox.send(group, from, refusal));
                if (arrival instanceof Arrival.FromPeer(NodeId _, Petition petition))
                    grant(group, petition.change());
                else others.post(group, arrival);
            }

            @Override
            public void postAll(Arrival arrival) {
                others.postAll(arrival);
            }
        };
    }
}
