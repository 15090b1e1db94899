package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.vote.Quorums;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The state of a server (Figure 2). currentTerm, votedFor and the log survive a crash, and so does
 * a recent commitIndex. The role and the known leader do not. The methods enforce each variable's
 * invariants; other classes decide when to call them.
 */
final class RaftState {

    final RaftConfig config;
    final LogMemory memory;
    final NodeId self;
    final RaftLog log;
    final MembershipHistory memberships;
    final JournalRepair repair;
    final LeasePromise leasePromise;
    final CommitIndexRecorder commitRecorder;
    final EffectBuffer effects = new EffectBuffer();

    /** The servers that are reported as unhealthy, and so should not lead. */
    SortedSet<NodeId> unhealthy = new TreeSet<>();

    /** Extra time after the election timeout before a peer's silence counts as a failure. */
    long slackNanos;

    /**
     * Whether this learner has refused a pre-vote because the candidate's log was behind its own.
     * Such a candidate counts this node as a voter, because of an uncommitted membership entry. It
     * may be unable to win without this node's vote. To end that deadlock, this learner may
     * campaign itself.
     */
    boolean blocksElection;

    private long nowNanos;
    private long currentTerm;
    private Optional<NodeId> votedFor;
    private boolean isHardStateChanged;
    private long hardStateTicket;
    private boolean isJustRepaired;
    private Role role = Role.FOLLOWER;
    private Optional<NodeId> leader = Optional.empty();

    /** This term's leader, remembered even after contact is lost, to detect a second leader. */
    private Optional<NodeId> leaderOfTerm = Optional.empty();

    private long commitIndex;
    private long committedAtNanos;

    /**
     * A commit index that the followers must learn of urgently. The leader at once sends a
     * heartbeat to each follower that has not been told, without the usual short delay.
     */
    long announcedIndex;

    RaftState(RaftConfig config, NodeId self, RecoveredState recovered, LogMemory memory) {
        this.config = config;
        this.memory = memory;
        this.self = self;
        log = new RaftLog(recovered);
        repair = new JournalRepair(log, recovered.hole());
        memberships = new MembershipHistory(recovered.base().index(), recovered.members());
        recovered.skipped().memberships().forEach(memberships::append);
        if (recovered.tailFollows()) {
            for (Entry entry : recovered.tail()) {
                if (entry.kind() == Entry.Kind.MEMBERSHIP) memberships.append(entry);
            }
        }
        HardState hardState = recovered.hardState();
        // The stored term can be too low: a crash may have left it below the snapshot's term, or
        // corruption may have erased a vote in a later term. If so, move up to a term in which this
        // server has surely not voted.
        long impliedTerm =
                Math.max(recovered.base().term(), JournalRepair.firstTerm(recovered.hole()));
        boolean isTermImplied = impliedTerm > hardState.round();
        currentTerm = isTermImplied ? impliedTerm : hardState.round();
        votedFor = isTermImplied ? Optional.empty() : hardState.node();
        isHardStateChanged = isTermImplied;
        commitIndex =
                Math.max(
                        recovered.base().index(),
                        recovered.tailFollows() ? recovered.acceptedRounds().learned() : 0);
        InvariantViolation.require(
                commitIndex <= log.lastIndex(),
                "%d was committed, but the log ends at %d",
                commitIndex,
                log.lastIndex());
        memberships.commit(commitIndex);
        commitRecorder = new CommitIndexRecorder(commitIndex);
        long leasePromiseNanos = config.isLeaseOn() ? config.electionTimeoutNanos() : 0;
        leasePromise = new LeasePromise(hardState.leasePromiseNanos(), leasePromiseNanos);
        isHardStateChanged |= leasePromise.isLonger();
        InvariantViolation.require(
                log.last().term() <= currentTerm,
                "the log ends in term %d, but only term %d was promised",
                log.last().term(),
                currentTerm);
    }

    long nowNanos() {
        return nowNanos;
    }

    /** The first heartbeat time after {@code nanos}. All groups of a node share these times. */
    long heartbeatAfter(long nanos) {
        return Alarm.nextMultiple(nanos, config.heartbeatNanos());
    }

    boolean isHeartbeatDueSince(long nanos) {
        return nowNanos - heartbeatAfter(nanos) >= 0;
    }

    void advanceTo(long now) {
        nowNanos = now;
    }

    long currentTerm() {
        return currentTerm;
    }

    Optional<NodeId> votedFor() {
        return votedFor;
    }

    Role role() {
        return role;
    }

    boolean isLeader() {
        return role == Role.LEADER;
    }

    /** The quorum rules of the last membership in the log. */
    Quorums membership() {
        return memberships.quorums();
    }

    /** The last membership in the log. */
    Members members() {
        return memberships.current();
    }

    boolean isVoter() {
        return membership().isVoter(self);
    }

    /**
     * Whether this node may campaign. A node that an uncommitted membership has removed or demoted
     * still may, since it may be the only node that the others can elect (thesis 4.2.2).
     */
    boolean mayCampaign() {
        if (repair.isUnderWay()) return false;
        if (blocksElection && members().nextVoters().contains(self)) return true;
        return isVoter()
                || memberships.previous().filter(before -> before.isVoter(self)).isPresent();
    }

    /** Appends an entry. A membership entry takes effect at once, before it is committed. */
    void append(Entry entry) {
        log.append(entry);
        if (entry.kind() != Entry.Kind.MEMBERSHIP) return;
        EngineStatus.Role before = publicRole();
        memberships.append(entry);
        membersChanged(before);
    }

    /** Deletes the entry at an index and all that follow it. */
    void truncate(long from) {
        log.truncate(from);
        EngineStatus.Role before = publicRole();
        if (memberships.truncate(from)) membersChanged(before);
    }

    /** Adopts the membership of a snapshot that ends at this index. */
    void rebaseMembers(long index, Members membersThere) {
        EngineStatus.Role before = publicRole();
        Members members = members();
        memberships.rebase(index, membersThere, log.lastIndex());
        memberships.commit(commitIndex);
        if (!members.equals(members())) membersChanged(before);
    }

    private void membersChanged(EngineStatus.Role before) {
        effects.note(new Event.MembersChanged(memberships.index(), members()));
        if (publicRole() != before) {
            effects.note(new Event.RoleChanged(publicRole(), currentTerm));
        }
    }

    Optional<NodeId> leader() {
        return leader;
    }

    boolean isLedBy(NodeId node) {
        return leader.isPresent() && leader.get().equals(node);
    }

    long commitIndex() {
        return commitIndex;
    }

    /** Moves to a higher term and sets its vote. Terms increase monotonically (Figure 2). */
    void enterTerm(long term, Optional<NodeId> vote) {
        InvariantViolation.require(
                term > currentTerm, "term %d does not follow term %d", term, currentTerm);
        currentTerm = term;
        votedFor = vote;
        leaderOfTerm = Optional.empty();
        isHardStateChanged = true;
    }

    void vote(NodeId candidate) {
        InvariantViolation.require(
                votedFor.isEmpty() || votedFor.get().equals(candidate),
                "the vote of term %d went to %s already, not to %s",
                currentTerm,
                votedFor,
                candidate);
        if (votedFor.isPresent()) return;
        votedFor = Optional.of(candidate);
        isHardStateChanged = true;
    }

    /** Whether currentTerm and votedFor are durable. */
    boolean isHardStateDurable() {
        return !isHardStateChanged && hardStateTicket <= effects.persistedTicket();
    }

    /**
     * Changes this server's role, and checks that "at most one leader can be elected in a given
     * term" (section 5.2).
     */
    void become(Role next, Optional<NodeId> nextLeader) {
        if (nextLeader.isPresent() && !nextLeader.equals(leaderOfTerm)) {
            InvariantViolation.require(
                    leaderOfTerm.isEmpty(),
                    "term %d has two leaders: %s and %s",
                    currentTerm,
                    leaderOfTerm,
                    nextLeader);
            leaderOfTerm = nextLeader;
        }
        if (next != role) {
            EngineStatus.Role before = publicRole();
            role = next;
            if (publicRole() != before) {
                effects.note(new Event.RoleChanged(publicRole(), currentTerm));
            }
        }
        if (!leader.equals(nextLeader)) {
            leader = nextLeader;
            effects.note(new Event.LeaderChanged(currentTerm, leader));
        }
    }

    EngineStatus.Role publicRole() {
        return switch (role) {
            case FOLLOWER -> {
                if (repair.isUnderWay()) yield EngineStatus.Role.MENDING;
                if (isVoter()) yield EngineStatus.Role.FOLLOWER;
                yield membership().isLearner(self)
                        ? EngineStatus.Role.LEARNER
                        : EngineStatus.Role.OUTSIDER;
            }
            case PRE_CANDIDATE, CANDIDATE -> EngineStatus.Role.CANDIDATE;
            case LEADER -> EngineStatus.Role.LEADER;
        };
    }

    void commit(long index) {
        InvariantViolation.require(
                index >= commitIndex && index <= log.lastIndex(),
                "commitIndex %d cannot become %d, the log ends at %d",
                commitIndex,
                index,
                log.lastIndex());
        commitIndex = index;
        committedAtNanos = nowNanos();
        if (memberships.isUncommitted()) memberships.commit(index);
    }

    /** When the commit index was last set. */
    long committedAtNanos() {
        return committedAtNanos;
    }

    /** Ends the repair of a corrupt journal, once the leader has replaced the lost entries. */
    void finishRepair() {
        if (!repair.tryComplete()) return;
        isJustRepaired = true;
        effects.note(new Event.Repaired(log.durableLast()));
        effects.note(new Event.RoleChanged(publicRole(), currentTerm));
    }

    /** Emits this iteration's changes as one journal write, then the messages that wait for it. */
    void flush() {
        boolean isOverdue = commitRecorder.isOverdue(nowNanos, commitIndex);
        if (!isHardStateChanged && !isJustRepaired && !log.hasUnsubmitted() && !isOverdue) {
            effects.flush(nowNanos, List.of());
            return;
        }
        var records = new ArrayList<JournalRecord>(4);
        if (isHardStateChanged) {
            var hardState =
                    new HardState(currentTerm, votedFor, leasePromise.longestNanos(nowNanos));
            records.add(new JournalRecord.Promised(hardState));
        }
        if (isJustRepaired) records.add(new JournalRecord.Repaired());
        isJustRepaired = false;
        log.takeUnsubmitted(records);
        commitRecorder.addIfDue(nowNanos, commitIndex, records);
        long ticket = effects.flush(nowNanos, records);
        log.submittedUnder(ticket);
        if (isHardStateChanged) hardStateTicket = ticket;
        isHardStateChanged = false;
    }

    /** How long a peer or the disk may be silent before that counts as a failure. */
    long failureTimeoutNanos() {
        return config.electionTimeoutNanos() + slackNanos;
    }
}
