package io.quorate.replica.digest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.command.DigestReport;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.DigestReport.Weight;
import io.quorate.core.command.DigestReports;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.FakeEngineView;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.digest.ScrubScan;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The follower n1 in a group of three that n2 leads. */
class CorruptionCheckerTest {

    private static final NodeId SELF = new NodeId("n1");
    private static final NodeId LEADER = new NodeId("n2");
    private static final NodeId THIRD = new NodeId("n3");
    private static final Members MEMBERS =
            Members.withoutAddresses(List.of(SELF, LEADER, THIRD), List.of());

    private static final Result SOUND = new Result.Computed(1, new Digest(1, 1));
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final DigestLimits LIMITS =
            new DigestLimits(SECOND_NANOS, 1 << 20, SECOND_NANOS);

    private final List<ScrubScan> scans = new ArrayList<>();
    private final List<String> shown = new ArrayList<>();
    private final List<DigestMessage> told = new ArrayList<>();
    private final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    private final List<NodeId> askedForState = new ArrayList<>();
    private final FakeEngineView engine =
            new FakeEngineView(EngineStatus.Role.FOLLOWER, LEADER, MEMBERS);
    private long firstOrigin;
    private final CorruptionChecker digests = started();

    private CorruptionChecker started() {
        return new CorruptionChecker(
                SELF,
                engine,
                state,
                (scan, _) -> scans.add(scan),
                LIMITS,
                LIMITS.newScrubRate(),
                BudgetShare.of(1),
                new Telling());
    }

    /** It was corrupt, and has received a state that is newer than its report. */
    @Test
    void reportsOnAReplacedStateQuarantineNobody() {
        var another = new MemoryStore();
        var longer = new KeyValueMachine(another);
        for (long index = 1; index <= 5; index++) {
            longer.apply(List.of(Entry.command(1, index, putting(index))));
        }
        state.switchStore(another);
        digests.installed();
        compare(5, SOUND);
        assertTrue(digests.isHealthy());
        compare(6, SOUND);
        assertFalse(digests.isHealthy(), "it is of this state");
    }

    /** It would wait for the state of that old majority, which may be corrupt by now. */
    @Test
    void aRestartRemembersWhichReportsAreOfAnEarlierState() {
        state.apply(List.of(Entry.command(1, 1, putting(1))));
        digests.installed();
        compare(1, SOUND);
        firstOrigin = 1;
        assertTrue(started().isHealthy());
        firstOrigin = 0;
        assertFalse(started().isHealthy());
    }

    /** It takes a majority to be replaced, and until there is one nobody else remembers. */
    @Test
    void aMemberReportsItsCorruptionAgainAfterARestart() {
        state.apply(List.of(Entry.command(1, 1, putting(1))));
        compare(1);
        assertFalse(digests.isHealthy());
        var comes = new Result.Computed(state.revision(), state.digest());
        Result damaged = new Result.Corrupt(Optional.of(comes));
        assertEquals(List.of(new DigestMessage(2, damaged)), told);
        digests.tick(0);
        assertEquals(List.of(), askedForState, "no majority is known");
    }

    /** The corruption may have been in memory, and so have ended with the process. */
    @Test
    void aCleanScrubClearsTheSuspicionAfterARestart() {
        state.apply(List.of(Entry.command(1, 1, putting(1))));
        compare(1);
        scrub();
        assertTrue(digests.isHealthy());
        compare(2);
        assertEquals(List.of("hidden", "shown"), shown, "its reports of meanwhile do not count");
    }

    @Test
    void aReportFromBeforeTheRestartDoesNotOutweighACleanScrub() {
        state.apply(List.of(Entry.command(1, 1, putting(1))));
        scrub();
        compare(1);
        assertTrue(digests.isHealthy());
    }

    /** Raft's seed 1087407193652759 waited for ever. */
    @Test
    void theLeaderGivesTheStateOnceAllOfTheMajorityAreRemoved() {
        state.apply(List.of(Entry.command(1, 1, putting(1))));
        compare(1, SOUND);
        var leader = new NodeId("n4");
        engine.leader = leader;
        List<Member> left = Members.withoutAddresses(List.of(SELF, leader), List.of()).members();

        engine.members = new Members(Members.Phase.SETTLED, left, List.of(THIRD));
        digests.tick(0);
        assertFalse(digests.mayComeFrom(leader));

        engine.members = new Members(Members.Phase.SETTLED, left, List.of(LEADER, THIRD));
        digests.tick(SECOND_NANOS);
        assertTrue(digests.mayComeFrom(leader));
        assertFalse(digests.mayComeFrom(new NodeId("n5")));
        assertEquals(List.of(LEADER, leader), askedForState);

        engine.leader = new NodeId("n5");
        assertTrue(digests.mayComeFrom(leader), "its transfer is under way");
    }

    private void scrub() {
        digests.tick(0);
        digests.tick(SECOND_NANOS);
        ScrubScan scan = scans.getFirst();
        while (scan.readMore(Long.MAX_VALUE)) {}
        digests.scrubber().read(SECOND_NANOS, scan, ScrubReads.Progress.OVER);
    }

    private static Bytes putting(long value) {
        return CommandCodec.encode(
                new Command.Put(1, Bytes.utf8("k"), Bytes.utf8(Long.toString(value))));
    }

    /** The next entry says that the follower was corrupt as an earlier one left it. */
    private void compare(long reported) {
        compare(reported, new Result.Missing());
    }

    private void compare(long reported, Result ofThird) {
        var reports =
                new DigestReports(
                        reported,
                        List.of(
                                new DigestReport(SELF, Weight.VOTER, new Result.Corrupt()),
                                new DigestReport(LEADER, Weight.VOTER, SOUND),
                                new DigestReport(THIRD, Weight.VOTER, ofThird)));
        long index = state.applied().index() + 1;
        Bytes command = CommandCodec.encode(new Command.CompareDigests(reports));
        state.apply(List.of(Entry.command(1, index, command)));
        digests.applied(index, command);
    }

    private final class Telling implements CorruptionChecker.Owner {

        @Override
        public void send(NodeId to, DigestMessage message) {
            told.add(message);
        }

        @Override
        public void propose(Bytes command, Runnable over) {
            throw new AssertionError("it does not lead");
        }

        @Override
        public void requestState(NodeId member) {
            askedForState.add(member);
        }

        @Override
        public long initialSnapshotIndex() {
            return firstOrigin;
        }

        @Override
        public boolean isReceiving() {
            return false;
        }

        @Override
        public void quarantined() {
            shown.add("hidden");
        }

        @Override
        public void cleared() {
            shown.add("shown");
        }

        @Override
        public void event(DigestEvent event) {}
    }
}
