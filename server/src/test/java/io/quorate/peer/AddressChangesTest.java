package io.quorate.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus.Role;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange.Readdress;
import io.quorate.replica.Idle;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaStatus;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Which new addresses a leader writes into the log. */
final class AddressChangesTest {

    private static final long SECOND_NANOS = 1_000_000_000L;

    private final List<SortedMap<NodeId, String>> asked = new ArrayList<>();
    private final AddressChanges moves = new AddressChanges(new Asked());
    private Role role = Role.LEADER;

    /** The entry with the members. Only 0 is committed. */
    private long membersIndex;

    private long now = System.nanoTime();

    private final class Asked implements ReplicaMailbox {

        @Override
        public void post(ReplicaInput arrival) {
            asked.add(((Readdress) ((ReplicaInput.Change) arrival).change()).addresses());
        }

        @Override
        public ReplicaStatus status() {
            var engine =
                    EngineValues.status(
                            role,
                            1,
                            Optional.empty(),
                            0,
                            0,
                            new TreeMap<>(),
                            Members.NONE,
                            membersIndex);
            return new ReplicaStatus(engine, 0, 0, 0, Idle.HISTORY, Idle.IN_FLIGHT);
        }
    }

    private static NodeId n(int number) {
        return new NodeId("n" + number);
    }

    private static Members members(String... addresses) {
        var all = new TreeMap<NodeId, String>();
        for (String address : addresses) all.put(n(all.size() + 1), address);
        return Members.ofVoters(all);
    }

    /** What is asked for after another second, if all that have moved were found. */
    private List<SortedMap<NodeId, String>> afterASecond(Members members) {
        asked.clear();
        now += 2 * SECOND_NANOS;
        moves.record(now, members, (_, _) -> true);
        return asked;
    }

    @Test
    void theLeaderWritesDownWhereAMemberIsOnceASecondUntilTheLogHasIt() {
        Members before = members("a:1", "b:1");
        moves.onMoved(n(2), "b:1", "b:2");
        assertEquals(List.of(Map.of(n(2), "b:2")), afterASecond(before));
        moves.record(now + SECOND_NANOS / 2, before, (_, _) -> true);
        assertEquals(1, asked.size());
        assertEquals(List.of(Map.of(n(2), "b:2")), afterASecond(before));
        assertEquals(List.of(), afterASecond(members("a:1", "b:2")));
    }

    @Test
    void onlyTheLeaderRecordsMoves() {
        moves.onMoved(n(2), "b:1", "b:2");
        role = Role.FOLLOWER;
        assertEquals(List.of(), afterASecond(members("a:1", "b:1")));
    }

    @Test
    void anAddressAtWhichNobodyHasFoundTheMemberIsNotWritten() {
        Members before = members("a:1", "b:1");
        moves.onMoved(n(2), "b:1", "b:2");
        moves.record(now + 2 * SECOND_NANOS, before, (_, _) -> false);
        assertEquals(List.of(), asked);
    }

    /** Somebody has announced where the member will be next, with 'kvctl member update'. */
    @Test
    void anAddressThatTheLogGotMeanwhileIsNewer() {
        moves.onMoved(n(2), "b:1", "b:2");
        assertEquals(List.of(), afterASecond(members("a:1", "b:3")));
    }

    @Test
    void anAddressIsTakenOverOnlyFromAMemberThatHasMovedToo() {
        Members before = members("a:1", "b:1", "c:1");
        moves.onMoved(n(1), "a:1", "b:1");
        moves.onMoved(n(3), "c:1", "a:1");
        assertEquals(List.of(), afterASecond(before), "n2 is still at b:1");
        moves.onMoved(n(2), "b:1", "c:1");
        Map<NodeId, String> all = Map.of(n(1), "b:1", n(2), "c:1", n(3), "a:1");
        assertEquals(List.of(all), afterASecond(before));
    }

    /** Somebody has announced that the member will go back, with 'kvctl member update'. */
    @Test
    void aMoveThatWasCommittedIsNotWrittenAgain() {
        Members before = members("a:1", "b:1");
        moves.onMoved(n(2), "b:1", "b:2");
        role = Role.FOLLOWER;
        afterASecond(members("a:1", "b:2"));
        role = Role.LEADER;
        assertEquals(List.of(), afterASecond(before));
    }

    @Test
    void aMoveWhoseEntryWasLostIsWrittenAgain() {
        Members before = members("a:1", "b:1");
        moves.onMoved(n(2), "b:1", "b:2");
        membersIndex = 1;
        afterASecond(members("a:1", "b:2"));
        membersIndex = 0;
        assertEquals(List.of(Map.of(n(2), "b:2")), afterASecond(before));
    }

    @Test
    void severalMovesAreWrittenAsOneChange() {
        moves.onMoved(n(2), "b:1", "b:2");
        moves.onMoved(n(1), "a:1", "a:2");
        assertEquals(
                List.of(Map.of(n(1), "a:2", n(2), "b:2")), afterASecond(members("a:1", "b:1")));
    }
}
