package io.quorate.core.engine;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Member.Suffrage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The members of a group, the membership change under way, and the removed members. This is the
 * payload of an entry of kind {@link Entry.Kind#MEMBERSHIP}. Under Raft, a node's membership is the
 * last such entry in its log, committed or not. Under Paxos it is the last one that the node knows
 * to be chosen.
 *
 * <p>A change leads from one settled membership to another in three steps. New voters first are
 * learners until they have caught up ({@link Phase#CATCHING_UP}). Then every decision needs both a
 * quorum of the old voters and a quorum of the new voters ({@link Phase#JOINT}). Then the new
 * voters decide alone. Paxos has no joint step.
 *
 * @param phase the phase of the change under way
 * @param members ascending by id
 * @param removed the ids of removed members, which are never reused, in the order of removal
 * @param writeQuorum how many voters must hold an entry, if fewer than a majority; else {@link
 *     #MAJORITY}
 * @param switchovers how often voting rights have moved to another site. If two memberships
 *     disagree on whether a node votes, the one with the higher count is newer
 * @param epoch the epoch begun by the last site promotion or sole-survivor recovery; 0 if there was
 *     none
 */
public record Members(
        Phase phase,
        List<Member> members,
        List<NodeId> removed,
        int writeQuorum,
        long switchovers,
        long epoch) {

    /** The phases of a membership change. */
    public enum Phase {
        /** No change is under way. */
        SETTLED,
        /** New voters catch up as learners; the current voters decide alone. */
        CATCHING_UP,
        /** Joint consensus: old and new voters decide together (C_old,new; Raft, section 6). */
        JOINT
    }

    /** The most members, learners included, that a leader can keep up to date. */
    public static final int MEMBERS_MAX = 64;

    /** The most members that releases before 0.4.0 can read. */
    public static final int MEMBERS_OF_OLD_RELEASES_MAX = 32;

    /**
     * The most ids of removed nodes that a membership remembers. Beyond this, the oldest id is
     * forgotten. A forgotten node still cannot rejoin, because members also check the id of its
     * data directory.
     */
    public static final int REMOVED_MAX = 1_024;

    /** The write quorum value that stands for a majority, however many voters there are. */
    public static final int MAJORITY = 0;

    /** No members: the membership of a node that waits to be added. */
    public static final Members NONE = new Members(Phase.SETTLED, List.of(), List.of());

    /**
     * @throws IllegalArgumentException if the members are unsorted, too many, already removed or
     *     without a voter, or if a member's voting status changes while no change is in progress
     */
    public Members {
        members = List.copyOf(members);
        removed = List.copyOf(removed);
        require(members.size() <= MEMBERS_MAX && removed.size() <= REMOVED_MAX, "too many ids");
        require(switchovers >= 0 && epoch >= 0, "a count is negative");
        require(writeQuorum >= 0 && writeQuorum <= MEMBERS_MAX, "no such write quorum");
        for (int i = 1; i < members.size(); i++) {
            boolean ascends = members.get(i - 1).id().compareTo(members.get(i).id()) < 0;
            if (!ascends)
                throw new IllegalArgumentException("members are not ascending: " + members);
        }
        require(new TreeSet<>(removed).size() == removed.size(), "an id was removed twice");
        for (Member member : members) {
            if (removed.contains(member.id()))
                throw new IllegalArgumentException(member.id() + " was removed");
            if (phase == Phase.SETTLED && member.now() != member.next())
                throw new IllegalArgumentException(
                        member.id() + " changes, but no change is under way");
        }
        boolean hasVoters =
                members.stream().anyMatch(member -> member.now() == Suffrage.VOTER)
                        && members.stream().anyMatch(member -> member.next() == Suffrage.VOTER);
        require(members.isEmpty() ? phase == Phase.SETTLED : hasVoters, "there is no voter");
    }

    /** A membership with a majority as its write quorum, and no switchover or promotion so far. */
    public Members(Phase phase, List<Member> members, List<NodeId> removed) {
        this(phase, members, removed, MAJORITY, 0, 0);
    }

    private static void require(boolean holds, String rule) {
        if (!holds) throw new IllegalArgumentException(rule);
    }

    /** The first membership of a group: these voters, with their addresses. */
    public static Members ofVoters(SortedMap<NodeId, String> addresses) {
        return settled(addresses, Collections.emptySortedMap());
    }

    /** The first membership of a group, with learners beside the voters. */
    public static Members settled(
            SortedMap<NodeId, String> voters, SortedMap<NodeId, String> learners) {
        var members = new TreeMap<NodeId, Member>();
        for (NodeId id : voters.keySet())
            members.put(id, Member.withoutIncarnation(id, voters.get(id), Suffrage.VOTER));
        for (NodeId id : learners.keySet())
            members.put(id, Member.withoutIncarnation(id, learners.get(id), Suffrage.LEARNER));
        return new Members(Phase.SETTLED, List.copyOf(members.values()), List.of());
    }

    /** The first membership of a group whose members need no addresses. */
    public static Members withoutAddresses(Collection<NodeId> voters, Collection<NodeId> learners) {
        var noAddress = new TreeMap<NodeId, String>();
        for (NodeId voter : voters) noAddress.put(voter, "");
        var learning = new TreeMap<NodeId, String>();
        for (NodeId learner : learners) learning.put(learner, "");
        return settled(noAddress, learning);
    }

    /** The initial membership for a new consensus group with the same nodes as this membership. */
    public Members founders() {
        TargetMembership now = target();
        List<Member> first = settled(now.voters(), now.learners()).members;
        return new Members(Phase.SETTLED, first, List.of(), MAJORITY, switchovers, epoch);
    }

    /** The membership after a site promotion: the given voters stay, all others are removed. */
    public Members promoted(Collection<NodeId> voters, long nextEpoch) {
        var addresses = new TreeMap<NodeId, String>();
        for (NodeId voter : voters) addresses.put(voter, find(voter).orElseThrow().address());
        Members left = towards(new TargetMembership(addresses, new TreeMap<>())).settled();
        return new Members(
                Phase.SETTLED, left.members, left.removed, MAJORITY, switchovers + 1, nextEpoch);
    }

    public Members inEpoch(long next) {
        return new Members(phase, members, removed, writeQuorum, switchovers, next);
    }

    public Members with(List<Member> others) {
        return new Members(phase, others, removed, writeQuorum, switchovers, epoch);
    }

    /** Whether a member is a learner, and is to remain one. */
    public boolean staysLearner(NodeId id) {
        return find(id).filter(it -> it.now() == Suffrage.LEARNER && it.next() == Suffrage.LEARNER)
                .isPresent();
    }

    public boolean isOnlyVoter(NodeId node) {
        return voters().size() == 1 && voters().contains(node);
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }

    public boolean isJoint() {
        return phase == Phase.JOINT;
    }

    public boolean isChanging() {
        return phase != Phase.SETTLED;
    }

    public Optional<Member> find(NodeId id) {
        for (Member member : members) {
            if (member.id().equals(id)) return Optional.of(member);
        }
        return Optional.empty();
    }

    /** The id that a node has in this group: that of its replica, or else the node's own. */
    public NodeId idOn(NodeId node) {
        for (Member member : members) {
            if (member.id().node().equals(node)) return member.id();
        }
        return node;
    }

    /** Whether a member counts toward a quorum now. */
    public boolean hasVote(NodeId id) {
        return find(id).filter(it ->
                        it.now() == Suffrage.VOTER || (isJoint() && it.next() == Suffrage.VOTER))
                .isPresent();
    }

    public boolean isRemoved(NodeId id) {
        return removed.contains(id);
    }

    /** The ids of all members, voters and learners. */
    public SortedSet<NodeId> ids() {
        return ids(member -> true);
    }

    /** The current voters. During a membership change, these are the old ones. */
    public SortedSet<NodeId> voters() {
        return ids(member -> member.now() == Suffrage.VOTER);
    }

    /** The voters after the current change; the same as {@link #voters()} if there is none. */
    public SortedSet<NodeId> nextVoters() {
        return ids(member -> member.next() == Suffrage.VOTER);
    }

    /** The members that count toward no quorum now. */
    public SortedSet<NodeId> learners() {
        return ids(it -> it.now() != Suffrage.VOTER && !(isJoint() && it.next() == Suffrage.VOTER));
    }

    private SortedSet<NodeId> ids(Predicate<Member> filter) {
        var ids = new TreeSet<NodeId>();
        for (Member member : members) {
            if (filter.test(member)) ids.add(member.id());
        }
        return Collections.unmodifiableSortedSet(ids);
    }

    /** The membership that the change under way will reach; without a change, the current one. */
    public TargetMembership target() {
        var voters = new TreeMap<NodeId, String>();
        var learners = new TreeMap<NodeId, String>();
        for (Member member : members) {
            switch (member.next()) {
                case VOTER -> voters.put(member.id(), member.address());
                case LEARNER -> learners.put(member.id(), member.address());
                case GONE -> {}
            }
        }
        return new TargetMembership(voters, learners, writeQuorum, switchovers);
    }

    /**
     * The membership in the first step of a change to {@code target}: new members start as
     * learners. Call this only if {@link TargetMembership#whyNotFrom} has no objection to the
     * target.
     */
    public Members towards(TargetMembership target) {
        var changed = new TreeMap<NodeId, Member>();
        for (Member member : members) {
            NodeId id = member.id();
            String address = target.addressOf(id).orElse(member.address());
            changed.put(id, member.towards(address, target.suffrageOf(id)));
        }
        for (NodeId id : target.ids()) {
            String address = target.addressOf(id).orElseThrow();
            Member learning = Member.withoutIncarnation(id, address, Suffrage.LEARNER);
            changed.putIfAbsent(id, learning.towards(address, target.suffrageOf(id)));
        }
        return new Members(
                Phase.CATCHING_UP,
                List.copyOf(changed.values()),
                removed,
                target.writeQuorum(),
                Math.max(switchovers, target.switchovers()),
                epoch);
    }

    /** This membership in joint consensus, in which old and new voters decide together. */
    public Members joint() {
        return new Members(Phase.JOINT, members, removed, writeQuorum, switchovers, epoch);
    }

    /** This membership after the current change has completed. */
    public Members settled() {
        var staying = new ArrayList<Member>();
        var gone = new ArrayList<>(removed);
        for (Member member : members) {
            if (member.next() == Suffrage.GONE) gone.add(member.id());
            else staying.add(member.settled());
        }
        while (gone.size() > REMOVED_MAX) gone.removeFirst();
        return new Members(Phase.SETTLED, staying, gone, writeQuorum, switchovers, epoch);
    }

    /**
     * This membership, with the given incarnations (data directory ids) added for members that have
     * none yet. A known incarnation never changes, since a node with another data directory is not
     * the same member. Returns this object if there is nothing to add.
     */
    public Members withIncarnations(SortedMap<NodeId, Long> incarnations) {
        // A leader calls this in every event loop iteration, so copy the list only if it changes.
        Members known = this;
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            Long incarnation = incarnations.get(member.id());
            if (incarnation == null || member.incarnation().isPresent()) continue;
            var changed = new ArrayList<>(known.members);
            changed.set(i, member.withIncarnation(incarnation));
            known = with(changed);
        }
        return known;
    }

    public Entry entry(long term, long index) {
        return new Entry(new LogId(term, index), Entry.Kind.MEMBERSHIP, MembersCodec.encode(this));
    }

    /** Decodes the payload of a log entry of kind {@link Entry.Kind#MEMBERSHIP}. */
    public static Members of(Entry entry) {
        return MembersCodec.decode(entry.payload());
    }

    /** Encodes this membership. Equal memberships have equal bytes. */
    public Bytes encode() {
        return MembersCodec.encode(this);
    }
}
