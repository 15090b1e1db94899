package io.quorate.adapter.grpc.peer;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoop;
import io.quorate.adapter.grpc.transport.Sockets;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.swim.Verdict;
import io.quorate.peer.v1.Hello;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Belonging;
import io.quorate.replica.Outbox;
import io.quorate.replica.Recognition;
import io.quorate.wire.Address;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * This node's connections to its peers: the links on which it sends, and what it knows of them.
 * Owned by the loop.
 */
public final class GrpcPeers implements Outbox {

    /** How many bytes may wait for the connection to one member. */
    public static final long LINK_BYTES_MAX = PeerLink.WAITING_BYTES_MAX;

    private static final Logger LOG = LoggerFactory.getLogger(GrpcPeers.class);

    /** How long this node still tells a removed member that it was removed, in seconds. */
    private static final long FAREWELL_SECONDS = 10;

    /**
     * The greatest number of links: one for every member, and as many for members that this node
     * does not know yet.
     */
    private static final int LINKS_MAX = 2 * Members.MEMBERS_MAX;

    private final EventLoop loop;
    private final Identity self;
    private final PeerCodec codec;
    private final PeerDirectory directory;
    private final Handshake handshake;
    private final Belonging belonging;
    private final Arrivals arrivals;
    private final IntSupplier clusterVersion;
    private final SortedMap<NodeId, String> movedTo;
    private final SortedMap<NodeId, PeerLink> links = new TreeMap<>();
    private final SortedMap<GroupId, Members> otherGroups = new TreeMap<>();
    private final Moves moves;
    private Members members = Members.NONE;
    private boolean isOpen;

    /** The other members, while this node is one. */
    private List<NodeId> fellows = List.of();

    /**
     * Creates the peers without opening a connection.
     *
     * @param arrivals knows the status of this node's engine, and takes changes of the members
     * @param clusterVersion the version that every member has to support; called on the loop
     * @param belonging decides whether this node may exchange messages with its peers
     * @param listener is notified of link events
     * @param movedTo the new peer addresses of members that have moved, according to the operator;
     *     this node may be among them
     */
    public GrpcPeers(
            EventLoop loop,
            Identity self,
            Arrivals arrivals,
            IntSupplier clusterVersion,
            PeerCodec codec,
            Recognition.Memory known,
            Belonging belonging,
            PeerListener listener,
            SortedMap<NodeId, String> movedTo) {
        this.loop = loop;
        this.self = self;
        this.codec = codec;
        this.belonging = belonging;
        this.arrivals = arrivals;
        this.movedTo = movedTo;
        this.moves = new Moves(arrivals);
        this.clusterVersion = clusterVersion;
        this.directory = new PeerDirectory(self.clusterId(), listener);
        directory.inZone(self.node(), self.zone());
        directory.holdsAtMost(self.node(), self.storesMax());
        this.handshake =
                new Handshake(self, this::status, clusterVersion, known, this::isInOtherGroup);
    }

    private EngineStatus status() {
        return arrivals.status().engine();
    }

    /** A channel to a peer. It resolves the name again for each connection. */
    static ManagedChannel channel(EventLoop loop, Address address) {
        return channelTo(loop, address).build();
    }

    /** A channel to a peer that is not built yet. */
    public static NettyChannelBuilder channelTo(EventLoop loop, Address address) {
        var builder =
                NettyChannelBuilder.forTarget(address.target())
                        .eventLoopGroup(loop)
                        .channelType(Sockets.client())
                        .directExecutor()
                        .disableRetry()
                        .usePlaintext();
        Sockets.noticeSilence(builder);
        return builder;
    }

    /** Opens the links. Each reopens itself when it breaks. On the loop. */
    public void open() {
        isOpen = true;
        links.values().forEach(PeerLink::open);
    }

    /** Links to all members at their addresses in the membership, and closes other links. */
    @Override
    public void connect(Members now) {
        if (members.find(self.node()).isEmpty()) now.find(self.node()).ifPresent(this::found);
        members = now;
        var others = new ArrayList<>(now.ids());
        fellows = others.remove(self.node()) ? others : List.of();
        belonging.members(now);
        for (Member member : now.members()) {
            if (!member.id().equals(self.node())) link(member.id(), member.address());
        }
        sayFarewell();
    }

    /**
     * Keeps the links to a group's members. It needs the vote of a removed node until it has
     * removed it too.
     */
    private void connect(GroupId group, Members now) {
        otherGroups.put(group, now);
        for (Member member : now.members()) {
            if (!member.id().equals(self.node())) linkTo(member.id(), member.address());
        }
        sayFarewell();
    }

    /** A group has ended, and needs no links any more. */
    public void forget(GroupId group) {
        otherGroups.remove(group);
        sayFarewell();
    }

    /** A group that has not reached this node yet may come from any node. */
    private boolean isInOtherGroup(NodeId node) {
        return otherGroups.values().stream()
                .anyMatch(group -> group.find(node).isPresent() || group.isEmpty());
    }

    /** The outbox of one group. Its messages leave with those of all groups, at {@link #flush}. */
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

    private void sayFarewell() {
        for (NodeId stranger : List.copyOf(links.keySet())) {
            if (members.find(stranger).isPresent() || isInOtherGroup(stranger)) continue;
            loop.schedule(() -> letGo(stranger), FAREWELL_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** The log names this node. */
    private void found(Member here) {
        if (!movedTo.containsKey(self.node()) || here.address().equals(self.peerAddress())) return;
        moves.cameBack(self.node(), here.address(), self.peerAddress());
    }

    private void letGo(NodeId stranger) {
        PeerLink link = links.get(stranger);
        if (link == null || members.find(stranger).isPresent()) return;
        if (members.isEmpty() || isInOtherGroup(stranger)) return;
        link.close();
        links.remove(stranger);
    }

    /**
     * A peer has advertised its peer address. This node's log may lack the peer or its move. Then this
     * node can only answer at this address, and must answer to get the rest of the log.
     */
    void met(NodeId peer, String address) {
        linkTo(peer, address).ifPresent(link -> link.isToldAt(Address.parse(address)));
    }

    /**
     * A peer has come back at another address than the one in its log.
     *
     * @param from the address in its log
     */
    void moved(NodeId peer, String from, String to) {
        Optional<PeerLink> link = linkTo(peer, to);
        if (link.isEmpty()) return;
        link.get().moveTo(Address.parse(to));
        moves.cameBack(peer, from, to);
    }

    /** Finds or makes the link to a peer that has advertised an address; empty if that is invalid. */
    private Optional<PeerLink> linkTo(NodeId peer, String address) {
        if (!links.containsKey(peer) && links.size() < LINKS_MAX) link(peer, address);
        return Optional.ofNullable(links.get(peer)).filter(_ -> Address.isFit(address));
    }

    private void link(NodeId peer, String address) {
        if (!address.isEmpty() && !Address.isFit(address)) {
            LOG.warn(
                    "cannot connect to {}: {} is no valid address; change it with 'kvctl member"
                            + " update'",
                    peer,
                    address);
        }
        Optional<Address> logged = Optional.of(address).filter(Address::isFit).map(Address::parse);
        if (links.containsKey(peer)) {
            logged.ifPresent(links.get(peer)::useLoggedAddress);
            return;
        }
        var places = new Whereabouts();
        logged.ifPresent(places::loggedAt);
        String moved = movedTo.get(peer);
        if (moved != null) places.movedTo(Address.parse(moved));
        if (places.areUnknown()) return;
        var link =
                new PeerLink(
                        peer,
                        places,
                        to -> channel(loop, to),
                        incarnation -> mayHave(peer, incarnation),
                        loop,
                        () -> helloTo(peer),
                        directory,
                        belonging);
        links.put(peer, link);
        if (isOpen) link.open();
    }

    private Hello helloTo(NodeId peer) {
        String movedFrom = moves.from(self.node()).orElse("");
        return handshake.helloTo(peer).toBuilder().setMovedFrom(movedFrom).build();
    }

    /** Whether the log knows the peer by no other data directory. */
    private boolean mayHave(NodeId peer, long incarnation) {
        return members.find(peer).stream()
                .flatMapToLong(member -> member.incarnation().stream())
                .allMatch(known -> known == incarnation);
    }

    /** Whether a member was found at an address that all members can dial. */
    private boolean isAt(NodeId member, String address) {
        Address there = Address.parse(address);
        if (there.isSix() && !dialsSix()) return false;
        return member.equals(self.node())
                || links.containsKey(member)
                        && links.get(member).foundAt().equals(Optional.of(there));
    }

    /** The leader of a group, if this node takes part, knows the leader, and does not lead. */
    public Optional<Member> otherLeader(Bearings now) {
        if (!belonging.takesPart()) return Optional.empty();

        return now.leader()
                .filter(leader -> !leader.equals(self.node()))
                .flatMap(leader -> now.members().find(leader))
                .map(this::asDialled);
    }

    /** The member, with the address at which it answers. */
    private Member asDialled(Member member) {
        return Optional.ofNullable(links.get(member.id()))
                .flatMap(PeerLink::foundAt)
                .map(there -> member.at(there.toString()))
                .orElse(member);
    }

    /** The peers that seem to be up, with the addresses at which they answer. */
    public SortedMap<NodeId, String> reachable() {
        var found = new TreeMap<NodeId, String>();
        links.forEach(
                (peer, link) ->
                        link.foundAt()
                                .filter(_ -> directory.probes().on(peer) != Verdict.DEAD)
                                .ifPresent(there -> found.put(peer, there.toString())));
        return found;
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
        if (!belonging.takesPart()) return;
        PeerLink link = links.get(to);
        if (link != null) link.add(codec.encode(group, message), message.bytes());
    }

    @Override
    public void flush() {
        long now = System.nanoTime();
        belonging.tick(now);
        moves.record(now, members, this::isAt);
        links.values().forEach(PeerLink::flush);
        directory.probes().follow(probed());
    }

    /** A member of an older release answers no probes, and must not look dead for that. */
    private List<NodeId> probed() {
        if (!belonging.takesPart()) return List.of();
        if (clusterVersion.getAsInt() >= ClusterVersion.WITH_PROBES) return fellows;
        return fellows.stream()
                .filter(peer -> directory.clusterVersion(peer) >= ClusterVersion.WITH_PROBES)
                .toList();
    }

    /** Closes the links for good. On the loop. */
    public void close() {
        links.values().forEach(PeerLink::close);
    }

    Belonging belonging() {
        return belonging;
    }

    /**
     * Whether every member supports IPv6 addresses. Members of the first release stop when they see
     * one.
     */
    public boolean dialsSix() {
        return clusterVersion.getAsInt() > ClusterVersion.FIRST;
    }

    public Identity self() {
        return self;
    }

    PeerCodec codec() {
        return codec;
    }

    public PeerDirectory directory() {
        return directory;
    }

    Handshake handshake() {
        return handshake;
    }
}
