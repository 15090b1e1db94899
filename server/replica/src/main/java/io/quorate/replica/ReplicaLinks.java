package io.quorate.replica;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.replica.api.AddressedMessage;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Translates between a group's replicas and the nodes that hold them. A replica's parts know only
 * the ids of replicas, and the network knows only nodes. The two differ only in a placed group.
 */
final class ReplicaLinks {

    private final GroupId group;
    private final NodeId self;
    private final int ownNumber;
    private final Outbox nodes;
    private final Map<NodeId, ReplicaInput.PeerConnected> connected = new TreeMap<>();

    /** This replica and the group's members, as far as they have numbers. */
    private SortedSet<NodeId> numbered = new TreeSet<>();

    ReplicaLinks(GroupId group, NodeId self, Outbox nodes) {
        this.group = group;
        this.self = self;
        this.ownNumber = self.replicaNumber();
        this.nodes = nodes;
        if (ownNumber > 0) numbered.add(self);
    }

    void send(NodeId to, PeerMessage message) {
        nodes.send(
                group, to.node(), AddressedMessage.between(ownNumber, to.replicaNumber(), message));
    }

    /** Whether a message without replica numbers is meant for this replica. */
    boolean hasNodeId() {
        return ownNumber == 0;
    }

    /** Passes a node's message on with its sender's id, unless it is meant for another replica. */
    void receive(NodeId node, PeerMessage message, BiConsumer<NodeId, PeerMessage> replica) {
        if (message instanceof AddressedMessage(int from, int to, PeerMessage inner)) {
            if (to == ownNumber) replica.accept(node.replica(from), inner);
        } else if (hasNodeId()) {
            replica.accept(node, message);
        }
    }

    /** Notes that a node has connected, and returns the same news for each id that it may have. */
    List<ReplicaInput.PeerConnected> connected(ReplicaInput.PeerConnected peer) {
        connected.put(peer.node(), peer);
        return idsOn(peer.node()).stream().map(id -> as(id, peer)).toList();
    }

    /** Notes that a node's connection has closed, and returns the ids that it may have. */
    List<NodeId> closed(NodeId node) {
        connected.remove(node);
        return idsOn(node);
    }

    private List<NodeId> idsOn(NodeId node) {
        List<NodeId> ids = new ArrayList<>(numbered);
        ids.removeIf(id -> !id.node().equals(node));
        if (hasNodeId() || !node.equals(self.node())) ids.add(node);
        return ids;
    }

    private static ReplicaInput.PeerConnected as(NodeId id, ReplicaInput.PeerConnected peer) {
        return new ReplicaInput.PeerConnected(id, peer.incarnation(), peer.clusterVersion());
    }

    /** Connects to the members' nodes. Returns the new replicas on nodes that are connected. */
    List<ReplicaInput.PeerConnected> setMembers(Members members) {
        SortedSet<NodeId> before = numbered;
        numbered = new TreeSet<>(members.ids());
        numbered.add(self);
        numbered.removeIf(id -> id.replicaNumber() == 0);
        boolean isPlain = numbered.isEmpty() || members.isEmpty();
        nodes.connect(
                isPlain
                        ? members
                        : Members.withoutAddresses(NodeId.nodesOf(members.ids()), List.of()));
        return numbered.stream()
                .filter(id -> !before.contains(id) && connected.containsKey(id.node()))
                .map(id -> as(id, connected.get(id.node())))
                .toList();
    }
}
