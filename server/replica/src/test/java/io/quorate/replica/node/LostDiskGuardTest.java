package io.quorate.replica.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Members.Phase;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class LostDiskGuardTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final Members THREE = Members.withoutAddresses(List.of(N1, N2, N3), List.of());
    private static final Members ONE = Members.withoutAddresses(List.of(N1), List.of());
    private static final long TIMEOUT = 1_000;

    private final List<DataDirStatus> kept = new ArrayList<>();

    private LostDiskGuard n1(DataDirStatus footing, Members members) {
        return new LostDiskGuard(N1, footing, members, TIMEOUT, kept::add);
    }

    @Test
    void aNodeWithANewDirectoryIsIsolatedUntilEveryMemberHasAcceptedIt() {
        LostDiskGuard n1 = n1(new DataDirStatus.New(), THREE);
        n1.accepted(0, N2);
        assertFalse(n1.participates());
        n1.accepted(0, N3);
        assertTrue(n1.participates());
        assertEquals(List.of(new DataDirStatus.Confirmed()), kept);
    }

    /** n2 has lost its disk too, so it accepts any node. */
    @Test
    void oneRefusalOutweighsAllAcceptances() {
        LostDiskGuard n1 = n1(new DataDirStatus.New(), THREE);
        n1.refused(N3);
        n1.accepted(0, N2);
        n1.tick(TIMEOUT);
        assertFalse(n1.participates());
        assertEquals(List.of(new DataDirStatus.Refused(N3)), kept);
    }

    /** The cluster began with n1 alone, and has grown since. */
    @Test
    void aNodeThatHasJustBegunAClusterAloneObeysARefusal() {
        LostDiskGuard n1 = n1(new DataDirStatus.New(), ONE);
        n1.foundsEmptyCluster();
        assertTrue(n1.participates());
        n1.refused(N2);
        assertFalse(n1.participates());
        assertEquals(List.of(new DataDirStatus.Confirmed(), new DataDirStatus.Refused(N2)), kept);
    }

    @Test
    void anOnlyMemberThatWasRestoredOrRestartedOrHadPeersIgnoresARefusal() {
        LostDiskGuard restored = n1(new DataDirStatus.New(), ONE);
        LostDiskGuard restarted = n1(new DataDirStatus.Confirmed(), ONE);
        restarted.foundsEmptyCluster();
        LostDiskGuard shrunk = n1(new DataDirStatus.New(), ONE);
        shrunk.foundsEmptyCluster();
        shrunk.members(THREE);
        shrunk.members(ONE);
        for (LostDiskGuard n1 : List.of(restored, restarted, shrunk)) {
            n1.refused(N2);
            assertTrue(n1.participates());
        }
    }

    @Test
    void aRefusalOutlivesTheProcess() {
        LostDiskGuard n1 = n1(new DataDirStatus.Refused(N3), THREE);
        n1.accepted(0, N2);
        n1.tick(TIMEOUT);
        assertFalse(n1.participates());
    }

    /** All three have lost their disks: that is a new cluster. */
    @Test
    void aMemberThatRefusedTheNodeMayAcceptItLater() {
        LostDiskGuard n1 = n1(new DataDirStatus.Refused(N3), THREE);
        n1.accepted(0, N2);
        n1.accepted(0, N3);
        assertTrue(n1.participates());
        assertEquals(new DataDirStatus.Confirmed(), n1.status());
    }

    /** A new cluster of which one member starts late begins without it. */
    @Test
    void theTimeoutForSilentMembersStartsAtTheFirstAcceptance() {
        LostDiskGuard n1 = n1(new DataDirStatus.New(), THREE);
        n1.tick(10 * TIMEOUT);
        n1.accepted(10 * TIMEOUT, N2);
        n1.tick(11 * TIMEOUT - 1);
        assertFalse(n1.participates());
        n1.tick(11 * TIMEOUT);
        assertTrue(n1.participates());
        assertEquals(List.of(new DataDirStatus.Unconfirmed()), kept);
    }

    @Test
    void aSilentMemberThatComesLateIsObeyed() {
        LostDiskGuard n1 = n1(new DataDirStatus.Unconfirmed(), THREE);
        n1.accepted(0, N2);
        assertTrue(n1.participates());
        n1.refused(N3);
        assertFalse(n1.participates());
        assertEquals(List.of(new DataDirStatus.Refused(N3)), kept);
    }

    /** n2 has lost its disk too, and n3 goes on without both. */
    @Test
    void aNewDirectoryUnderTheNameOfARemovedMemberTakesNoPart() {
        for (DataDirStatus footing :
                List.of(new DataDirStatus.New(), new DataDirStatus.Unconfirmed())) {
            LostDiskGuard n1 = n1(footing, THREE);
            n1.accepted(0, N2);
            n1.removed(N3);
            n1.tick(TIMEOUT);
            assertFalse(n1.participates());
            assertEquals(new DataDirStatus.Refused(N3), n1.status());
        }
    }

    /** It had joined, and left before all had accepted it. */
    @Test
    void aMemberThatKnowsOfItsRemovalHasItsDisk() {
        var without = new Members(Phase.SETTLED, THREE.members().subList(1, 3), List.of(N1));
        LostDiskGuard n1 = n1(new DataDirStatus.Unconfirmed(), without);
        n1.removed(N3);
        assertEquals(List.of(), kept);
    }

    /** n3 lost its own disk since, or met an impostor: it knows less than all did before. */
    @Test
    void aNodeThatAllHaveAcceptedStaysConfirmed() {
        LostDiskGuard n1 = n1(new DataDirStatus.Confirmed(), THREE);
        n1.refused(N3);
        assertTrue(n1.participates());
        assertEquals(List.of(), kept);
    }

    @Test
    void aNodeThatIsAloneWaitsForNobody() {
        LostDiskGuard n1 =
                n1(new DataDirStatus.New(), Members.withoutAddresses(List.of(N1), List.of()));
        assertTrue(n1.participates());
        assertEquals(List.of(new DataDirStatus.Confirmed()), kept);
    }

    /** It does not know the members before it has their log. */
    @Test
    void aJoiningNodeParticipatesOnceAnyMemberAcceptsIt() {
        LostDiskGuard n1 = n1(new DataDirStatus.New(), Members.NONE);
        assertFalse(n1.participates());
        n1.accepted(0, N2);
        assertTrue(n1.participates());
        n1.members(THREE);
        n1.accepted(0, N3);
        assertEquals(List.of(new DataDirStatus.Unconfirmed(), new DataDirStatus.Confirmed()), kept);
    }

    private LostDiskGuard founder(DataDirStatus status, Members members) {
        LostDiskGuard n1 = n1(status, members);
        n1.foundsEmptyCluster();
        return n1;
    }

    @Test
    void aMemberWithOtherDataBlocksAnEmptyClusterUntilItHasBeenSilentForTheTimeout() {
        LostDiskGuard n1 = founder(new DataDirStatus.New(), THREE);
        n1.accepted(0, N2);
        long now = 0;
        for (; now < 3 * LostDiskGuard.BLOCK_NANOS; now += LostDiskGuard.BLOCK_NANOS / 2) {
            n1.refusedByOtherCluster(now, N3);
            n1.tick(now + TIMEOUT);
        }
        assertEquals(List.of(new DataDirStatus.Blocked(N3)), kept);
        now += LostDiskGuard.BLOCK_NANOS;
        n1.tick(now);
        assertFalse(n1.participates());
        n1.tick(now + TIMEOUT);
        assertEquals(new DataDirStatus.Unconfirmed(), n1.status());
    }

    @Test
    void aMemberWithOtherDataThatComesLateIsObeyedUntilItAccepts() {
        LostDiskGuard n1 = founder(new DataDirStatus.Unconfirmed(), THREE);
        n1.accepted(0, N2);
        n1.refusedByOtherCluster(0, N3);
        assertFalse(n1.participates());
        n1.accepted(0, N3);
        assertEquals(new DataDirStatus.Confirmed(), n1.status());
    }

    @Test
    void anotherClusterBlocksNoRestoredNodeAndNoClusterInWhichItsMemberTookPart() {
        n1(new DataDirStatus.New(), THREE).refusedByOtherCluster(0, N3);
        founder(new DataDirStatus.Confirmed(), THREE).refusedByOtherCluster(0, N3);
        Members met = THREE.withIncarnations(new TreeMap<>(Map.of(N3, 7L)));
        founder(new DataDirStatus.Unconfirmed(), met).refusedByOtherCluster(0, N3);
        assertEquals(List.of(), kept);
    }
}
