package io.quorate.peer;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoop;
import io.quorate.adapter.tls.TlsDialler;
import io.quorate.core.BudgetShare;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.swim.MemberLiveness;
import io.quorate.peer.v1.Hello;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.PeerListener;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.node.IncarnationCheck;
import io.quorate.replica.node.LostDiskGuard;
import io.quorate.replica.node.RemovalGuard;
import io.quorate.transport.Sockets;
import io.quorate.wire.Address;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * This node's connections to its peers: the links on which it sends, and what it knows of the
 * peers. Owned by the event loop.
 */
public final class GrpcPeers implements Outbox {

    /** How many bytes may wait for the connections to all members together. */
    public static final long LINK_BYTES_MAX = 64L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(GrpcPeers.class);

    /** How long the link to a removed member stays open, to tell the member of its removal. */
    private static final long REMOVED_LINK_SECONDS = 10;

    /** The most peer links: twice the member limit, to allow for nodes that are not members yet. */
    private static final int LINKS_MAX = 2 * Members.MEMBERS_MAX;

    final PeerCodec codec;
    private final BudgetShare linkMemory = BudgetShare.of(LINK_BYTES_MAX);
    final Handshake handshake;
    private final EventLoop loop;
    private final TlsDialler tls;
    private final LocalNodeInfo self;
    private final PeerDirectory directory;
    private final LostDiskGuard lostDiskGuard;
    private final IntSupplier clusterVersion;
    private final SortedMap<NodeId, String> movedTo;
    private final SortedMap<NodeId, PeerLink> links = new TreeMap<>();
    private final SortedMap<GroupId, Members> otherGroups = new TreeMap<>();
    private final AddressChanges moves;
    private final ReplicaMailbox mailbox;
    private Members members = Members.NONE;
    private Predicate<NodeId> isFenced = _ -> false;
    private boolean isOpen;
    private Optional<RemovalGuard> removal = Optional.empty();

    /** The other members; empty unless this node is a member itself. */
    private List<NodeId> otherMembers = List.of();

    /**
     * Creates the peers without opening a connection.
     *
     * @param mailbox knows the status of this node's engine, and takes changes of the members
     * @param clusterVersion the version that every member has to support; called on the loop
     * @param lostDiskGuard decides whether this node may exchange messages with its peers
     * @param listener is notified of link events
     * @param movedTo the new peer addresses of members that have moved, according to the operator;
     *     this node may be among them
     */
    public GrpcPeers(
            EventLoop loop,
            TlsDialler tls,
            LocalNodeInfo self,
            ReplicaMailbox mailbox,
            IntSupplier clusterVersion,
            PeerCodec codec,
            IncarnationCheck.PeerIncarnations known,
            LostDiskGuard lostDiskGuard,
            PeerListener listener,
            SortedMap<NodeId, String> movedTo) {
        this.loop = loop;
        this.tls = tls;
        this.self = self;
        this.codec = codec;
        this.lostDiskGuard = lostDiskGuard;
        this.movedTo = movedTo;
        this.mailbox = mailbox;
        this.moves = new AddressChanges(mailbox);
        this.clusterVersion = clusterVersion;
        this.directory = new PeerDirectory(self.clusterId(), listener);
        directory.addSelf(self);
        this.handshake =
                new Handshake(
                        self,
                        () -> mailbox.status().engine(),
                        clusterVersion,
                        known,
                        node -> removal.filter(guard -> guard.knowsRemovalOf(node)).isPresent(),
                        node -> isInOtherGroup(node) || isFenced.test(node));
    }

    /**
     * Sets which removed nodes may still connect. After a standby site is promoted, the old primary
     * site's nodes are removed. They must still be able to connect, to learn of the promotion.
     */
    public void admit(Predicate<NodeId> fenced) {
        isFenced = fenced;
    }

    /** Sets the guard that is told when a peer says that this node was removed. */
    public void reportTo(RemovalGuard guard) {
        removal = Optional.of(guard);
    }

    /** A builder for a channel to a peer. The host name is resolved for each connection. */
    public static NettyChannelBuilder channelTo(
            EventLoop loop, TlsDialler tls, NodeId peer, Address address) {
        var builder = Sockets.channelTo(loop, address, tls, Optional.of(peer));
        Sockets.setTcpUserTimeout(builder);
        return builder;
    }

    /** Opens the links. A link reopens itself when it breaks. Call on the event loop. */
    public void open() {
        isOpen = true;
        links.values().forEach(PeerLink::open);
    }

    /** Links to all members at their addresses in the membership, and closes other links. */
    @Override
    public void connect(Members now) {
        if (members.find(self.node()).isEmpty()) now.find(self.node()).ifPresent(this::onSelfInLog);
        members = now;
        var others = new ArrayList<>(now.ids());
        boolean isMember = others.remove(self.node());
        otherMembers = isMember ? others : List.of();
        directory.clocks().setPeers(otherMembers, now.learners(), isMember);
        lostDiskGuard.members(now);
        for (Member member : now.members()) {
            if (!member.id().equals(self.node())) link(member.id(), member.address());
        }
        scheduleUnlinks();
    }

    /**
     * Keeps links to all members of the given group. That includes a node already removed from the
     * cluster's member list, because the node still votes in the group until the group removes it.
     */
    private void connect(GroupId group, Members now) {
        otherGroups.put(group, now);
        for (Member member : now.members()) {
            if (!member.id().equals(self.node())) linkTo(member.id(), member.address());
        }
        scheduleUnlinks();
    }

    /** Forgets a deleted group, and closes the links that only it needed. */
    public void removeGroup(GroupId group) {
        otherGroups.remove(group);
        scheduleUnlinks();
    }

    /**
     * Whether this peer may be a member of any group besides group 1. Also true while some such
     * group's members are still unknown.
     */
    private boolean isInOtherGroup(NodeId node) {
        return otherGroups.values().stream()
                .anyMatch(group -> group.find(node).isPresent() || group.isEmpty());
    }

    /** One group's outbox. {@link #flush} sends the messages of all groups together. */
    public Outbox of(GroupId group) {
        return new Outbox() {
            @Override
            public void send(GroupId of, NodeId to, PeerMessage message) {
                GrpcPeers.this.send(of, to, message);
            }

            @Override
            public void connect(Members now) {
                if (group.isFirst()) GrpcPeers.this.connect(now);
                else GrpcPeers.this.connect(group, now);
            }

            @Override
            public void flush() {}
        };
    }

    private void scheduleUnlinks() {
        for (NodeId nonMember : List.copyOf(links.keySet())) {
            if (members.find(nonMember).isPresent() || isInOtherGroup(nonMember)) continue;
            loop.schedule(() -> unlink(nonMember), REMOVED_LINK_SECONDS, TimeUnit.SECONDS);
        }
    }

    /**
     * Called when this node first appears in the membership in the log. Records this node's new
     * address, if the operator has declared a move and the membership still has another address.
     */
    private void onSelfInLog(Member here) {
        if (!movedTo.containsKey(self.node()) || here.address().equals(self.peerAddress())) return;
        moves.onMoved(self.node(), here.address(), self.peerAddress());
    }

    private void unlink(NodeId nonMember) {
        PeerLink link = links.get(nonMember);
        if (link == null || members.find(nonMember).isPresent()) return;
        if (members.isEmpty() || isInOtherGroup(nonMember)) return;
        link.close();
        links.remove(nonMember);
    }

    /**
     * Adds the address that a peer advertises in its hello. This node's log may have no address for
     * the peer, or only an old one. This node then needs the advertised address to reply and to
     * fetch the rest of the log.
     */
    void onHello(NodeId peer, String address) {
        linkTo(peer, address).ifPresent(link -> link.useAdvertisedAddress(Address.parse(address)));
    }

    /**
     * Handles a peer that restarted at address {@code to}. The membership in that peer's log still
     * has its old address, {@code from}.
     */
    void moved(NodeId peer, String from, String to) {
        Optional<PeerLink> link = linkTo(peer, to);
        if (link.isEmpty()) return;
        link.get().moveTo(Address.parse(to));
        moves.onMoved(peer, from, to);
    }

    /** Finds or makes the link to a peer; empty if the address that it advertised is invalid. */
    private Optional<PeerLink> linkTo(NodeId peer, String address) {
        if (!links.containsKey(peer) && links.size() < LINKS_MAX) link(peer, address);
        return Optional.ofNullable(links.get(peer)).filter(_ -> Address.isValid(address));
    }

    private void link(NodeId peer, String address) {
        if (!address.isEmpty() && !Address.isValid(address)) {
            LOG.warn(
                    "cannot connect to {}: {} is no valid address; change it with 'kvctl member"
                            + " update'",
                    peer,
                    address);
        }
        Optional<Address> logged =
                Optional.of(address).filter(Address::isValid).map(Address::parse);
        if (links.containsKey(peer)) {
            logged.ifPresent(links.get(peer)::useLoggedAddress);
            return;
        }
        var addresses = new PeerAddresses();
        logged.ifPresent(addresses::loggedAt);
        String moved = movedTo.get(peer);
        if (moved != null) addresses.movedTo(Address.parse(moved));
        if (addresses.isEmpty()) return;
        var link =
                new PeerLink(
                        peer,
                        addresses,
                        to -> channelTo(loop, tls, peer, to).build(),
                        incarnation -> matchesIncarnation(peer, incarnation),
                        loop,
                        () -> helloTo(peer),
                        directory,
                        linkMemory.newShare(),
                        lostDiskGuard,
                        current -> onRemoved(peer, current));
        links.put(peer, link);
        if (isOpen) link.open();
    }

    /**
     * Handles a member's report that this node was removed. The report lists the current members,
     * some of which this node may not know from its own log. This node connects to them, because
     * its replicas of quorum keyspaces may still need to reach them.
     */
    private void onRemoved(NodeId by, Map<String, String> addresses) {
        // The sender claims that this node was removed. Ignore that if this node's log says that
        // the sender was removed, as happens after a recovery with --sole-survivor.
        if (members.isRemoved(by)) return;
        removal.ifPresent(guard -> guard.reportedBy(by));
        addresses.forEach((name, address) -> {
            if (NodeId.isValid(name) && !name.equals(self.node().name()))
                onHello(new NodeId(name), address);
        });
    }

    /** Whether this node was removed from the cluster, as its log says or a member has said. */
    public boolean isRemoved() {
        return removal.filter(RemovalGuard::isRemoved).isPresent()
                || members.isRemoved(self.node());
    }

    /**
     * Whether this node has keys or their history in group 1, has other groups or rings, or has a
     * log that it cannot apply without a leader.
     */
    boolean holdsData() {
        ReplicaStatus first = mailbox.status();
        EngineStatus engine = first.engine();
        return first.revision() > 0
                || !otherGroups.isEmpty()
                || (engine.leader().isEmpty() && first.appliedIndex() < engine.lastIndex());
    }

    private Hello helloTo(NodeId peer) {
        String movedFrom = moves.from(self.node()).orElse("");
        return handshake.helloTo(peer).toBuilder().setMovedFrom(movedFrom).build();
    }

    /** Whether a peer's incarnation (disk id) matches the one in the log, if the log has one. */
    private boolean matchesIncarnation(NodeId peer, long incarnation) {
        return members.find(peer).stream()
                .flatMapToLong(member -> member.incarnation().stream())
                .allMatch(known -> known == incarnation);
    }

    /**
     * Whether the given member answers at this address, and the address is usable by all members.
     * An IPv6 address is usable only if the cluster supports IPv6.
     */
    private boolean isAt(NodeId member, String address) {
        Address there = Address.parse(address);
        if (there.isSix() && !supportsIpv6()) return false;
        return member.equals(self.node())
                || links.containsKey(member)
                        && links.get(member).connectedAddress().equals(Optional.of(there));
    }

    /**
     * A group's leader, if it is known and is another node. Empty while this node takes no part in
     * the cluster because it may have lost the data on its disk, and once it was removed.
     */
    public Optional<Member> otherLeader(EngineView now) {
        if (!mayForward()) return Optional.empty();

        return now.leader()
                .map(NodeId::node)
                .filter(leader -> !leader.equals(self.node()))
                .flatMap(leader -> members.find(leader).or(() -> now.members().find(leader)))
                .map(this::withConnectedAddress);
    }

    /** Another member, with the address at which it answers; empty if it is not connected. */
    public Optional<Member> connectedMember(NodeId node) {
        if (!mayForward() || !directory.isConnected(node)) return Optional.empty();
        return members.find(node).map(this::withConnectedAddress);
    }

    /** A removed node forwards no call, because the leader that it knows may be removed too. */
    private boolean mayForward() {
        return lostDiskGuard.participates() && removal.filter(RemovalGuard::isRemoved).isEmpty();
    }

    /** The member, with its address replaced by the one that this node is connected to, if any. */
    private Member withConnectedAddress(Member member) {
        return Optional.ofNullable(links.get(member.id()))
                .flatMap(PeerLink::connectedAddress)
                .map(there -> member.withAddress(there.toString()))
                .orElse(member);
    }

    /** The peers that seem to be up, with the addresses at which they answer. */
    public SortedMap<NodeId, String> reachable() {
        var addresses = new TreeMap<NodeId, String>();
        for (NodeId peer : links.keySet()) {
            if (directory.probes().on(peer) == MemberLiveness.DEAD) continue;
            links.get(peer).connectedAddress().ifPresent(at -> addresses.put(peer, at.toString()));
        }
        return addresses;
    }

    /** This node, and the peers that seem to be up. */
    public SortedSet<NodeId> up() {
        var up = new TreeSet<>(reachable().keySet());
        up.add(self.node());
        return up;
    }

    /** The peers to which this node can send, ascending. */
    Set<NodeId> linked() {
        return Collections.unmodifiableSet(links.keySet());
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        if (!lostDiskGuard.participates()) return;
        PeerLink link = links.get(to);
        if (link != null) link.add(codec.encode(group, message), message.bytes());
    }

    @Override
    public void flush() {
        long now = System.nanoTime();
        lostDiskGuard.tick(now);
        moves.record(now, members, this::isAt);
        links.values().forEach(PeerLink::flush);
        directory.probes().setMembers(probed());
    }

    /**
     * The members that the failure detector probes. A member of an older release answers no probes
     * and would look dead, so it is left out.
     */
    private List<NodeId> probed() {
        if (!lostDiskGuard.participates()) return List.of();
        if (clusterVersion.getAsInt() >= ClusterVersion.WITH_PROBES) return otherMembers;
        return otherMembers.stream()
                .filter(peer -> directory.clusterVersion(peer) >= ClusterVersion.WITH_PROBES)
                .toList();
    }

    /** Closes the connections to all peers permanently. Call it on the event loop. */
    public void close() {
        links.values().forEach(PeerLink::close);
    }

    LostDiskGuard lostDiskGuard() {
        return lostDiskGuard;
    }

    /**
     * Whether every member supports IPv6 addresses. A member of the first release stops when it
     * finds such an address in the log.
     */
    public boolean supportsIpv6() {
        return clusterVersion.getAsInt() > ClusterVersion.FIRST;
    }

    public LocalNodeInfo self() {
        return self;
    }

    public PeerDirectory directory() {
        return directory;
    }
}
