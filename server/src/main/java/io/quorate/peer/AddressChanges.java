package io.quorate.peer;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * Tracks the members that restarted at a different address from the one in the log. The leader
 * writes their new addresses into the log. Owned by the event loop.
 */
final class AddressChanges {

    private static final Logger LOG = LoggerFactory.getLogger(AddressChanges.class);

    /** How often a leader checks for new addresses that are not yet in the log. */
    private static final long RECORD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A member has restarted at the new address {@code to}. At that time, the replicated log listed
     * it at {@code from}. If the log no longer lists it at {@code from}, this move is outdated.
     */
    private record Move(String from, String to) {}

    private final ReplicaMailbox mailbox;
    private final SortedMap<NodeId, Move> moves = new TreeMap<>();
    private long recordedNanos = System.nanoTime();

    AddressChanges(ReplicaMailbox mailbox) {
        this.mailbox = mailbox;
    }

    void onMoved(NodeId member, String from, String to) {
        moves.put(member, new Move(from, to));
    }

    /** The old address of a member that has moved; empty once its new address is committed. */
    Optional<String> from(NodeId member) {
        return Optional.ofNullable(moves.get(member)).map(Move::from);
    }

    /**
     * Periodically proposes the members' new addresses that are not in the log yet. Only the leader
     * proposes.
     *
     * @param isThere whether a member was seen at an address that all members can connect to
     */
    void record(long nowNanos, Members members, BiPredicate<NodeId, String> isThere) {
        if (moves.isEmpty() || nowNanos - recordedNanos < RECORD_NANOS) return;
        recordedNanos = nowNanos;
        EngineStatus engine = mailbox.status().engine();
        if (engine.commitIndex() >= engine.membersIndex()) removeCommitted(members);
        if (engine.role() != EngineStatus.Role.LEADER) return;
        SortedMap<NodeId, String> missing = missing(members, isThere);
        if (missing.isEmpty()) return;
        var change = new MembershipChange.Readdress(missing);
        mailbox.post(new ReplicaInput.Change(change, new LoggingCallback(missing)));
    }

    /**
     * Forgets the address changes that are committed, and those of former members. Otherwise, if a
     * member later moved back to its old address, the remembered change would override that move.
     */
    private void removeCommitted(Members committed) {
        moves.keySet().retainAll(committed.ids());
        for (Member member : committed.members()) {
            Move move = moves.get(member.id());
            if (move != null && move.to().equals(member.address())) moves.remove(member.id());
        }
    }

    /**
     * The members' new addresses that are not yet recorded in the log. Omits a new address if two
     * members would then have the same address.
     */
    private SortedMap<NodeId, String> missing(
            Members members, BiPredicate<NodeId, String> isThere) {
        var missing = new TreeMap<NodeId, String>();
        for (Member member : members.members()) {
            Move move = moves.get(member.id());
            boolean isUnrecorded = move != null && member.address().equals(move.from());
            if (isUnrecorded && isThere.test(member.id(), move.to()))
                missing.put(member.id(), move.to());
        }
        boolean areFree = false;
        while (!areFree) {
            // Drop each move to an address that is taken. Repeat, because a member whose move is
            // dropped keeps its old address, which another member may be moving to.
            areFree = !missing.entrySet().removeIf(move -> isTaken(move, missing, members));
        }
        return Collections.unmodifiableSortedMap(missing);
    }

    private static boolean isTaken(
            Map.Entry<NodeId, String> move, Map<NodeId, String> moving, Members members) {
        return members.members().stream()
                .filter(member -> !member.id().equals(move.getKey()))
                .map(member -> moving.getOrDefault(member.id(), member.address()))
                .anyMatch(move.getValue()::equals);
    }

    /** Only logs the result. The next periodic check retries a failed change. */
    private record LoggingCallback(SortedMap<NodeId, String> addresses) implements ChangeCallback {

        @Override
        public void done(ReplicaPosition standing, Optional<NodeId> leader) {
            LOG.info("the log has the new addresses of members that have moved: {}", addresses);
        }

        @Override
        public void failed(Failure failure) {
            LOG.debug("cannot record the new addresses {} yet: {}", addresses, failure);
        }
    }
}
