package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Members.Phase;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class BelongingTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final Members THREE = Members.withoutAddresses(List.of(N1, N2, N3), List.of());
    private static final long PATIENCE = 1_000;

    private final List<Footing> kept = new ArrayList<>();

    private Belonging n1(Footing footing, Members members) {
        return new Belonging(N1, footing, members, PATIENCE, kept::add);
    }

    @Test
    void aNodeWithANewDirectoryIsCutOffUntilEveryMemberHasTakenIt() {
        Belonging n1 = n1(new Footing.New(), THREE);
        n1.taken(0, N2);
        assertFalse(n1.takesPart());
        n1.taken(0, N3);
        assertTrue(n1.takesPart());
        assertEquals(List.of(new Footing.Sure()), kept);
    }

    /** n2 has lost its disk too, so it accepts any node. */
    @Test
    void oneWhoKnowsAnotherDirectoryCountsForMoreThanAllWhoKnowNone() {
        Belonging n1 = n1(new Footing.New(), THREE);
        n1.refused(N3);
        n1.taken(0, N2);
        n1.tick(PATIENCE);
        assertFalse(n1.takesPart());
        assertEquals(List.of(new Footing.Refused(N3)), kept);
    }

    @Test
    void aRefusalOutlivesTheProcess() {
        Belonging n1 = n1(new Footing.Refused(N3), THREE);
        n1.taken(0, N2);
        n1.tick(PATIENCE);
        assertFalse(n1.takesPart());
    }

    /** All three have lost their disks: that is a new cluster. */
    @Test
    void whoeverRefusedTheNodeMayTakeItLater() {
        Belonging n1 = n1(new Footing.Refused(N3), THREE);
        n1.taken(0, N2);
        n1.taken(0, N3);
        assertTrue(n1.takesPart());
        assertEquals(new Footing.Sure(), n1.footing());
    }

    /** A new cluster of which one member starts late begins without it. */
    @Test
    void silentMembersAreWaitedForSinceAnotherOneTookTheNode() {
        Belonging n1 = n1(new Footing.New(), THREE);
        n1.tick(10 * PATIENCE);
        n1.taken(10 * PATIENCE, N2);
        n1.tick(11 * PATIENCE - 1);
        assertFalse(n1.takesPart());
        n1.tick(11 * PATIENCE);
        assertTrue(n1.takesPart());
        assertEquals(List.of(new Footing.Unconfirmed()), kept);
    }

    @Test
    void aSilentMemberThatComesLateIsObeyed() {
        Belonging n1 = n1(new Footing.Unconfirmed(), THREE);
        n1.taken(0, N2);
        assertTrue(n1.takesPart());
        n1.refused(N3);
        assertFalse(n1.takesPart());
        assertEquals(List.of(new Footing.Refused(N3)), kept);
    }

    /** n2 has lost its disk too, and n3 goes on without both. */
    @Test
    void aNewDirectoryUnderTheNameOfARemovedMemberTakesNoPart() {
        for (Footing footing : List.of(new Footing.New(), new Footing.Unconfirmed())) {
            Belonging n1 = n1(footing, THREE);
            n1.taken(0, N2);
            n1.removed(N3);
            n1.tick(PATIENCE);
            assertFalse(n1.takesPart());
            assertEquals(new Footing.Refused(N3), n1.footing());
        }
    }

    /** It had joined, and left before all had accepted it. */
    @Test
    void aMemberThatKnowsOfItsRemovalHasItsDisk() {
        var without = new Members(Phase.SETTLED, THREE.members().subList(1, 3), List.of(N1));
        Belonging n1 = n1(new Footing.Unconfirmed(), without);
        n1.removed(N3);
        assertEquals(List.of(), kept);
    }

    /** n3 lost its own disk since, or met an impostor: it knows less than all did before. */
    @Test
    void aNodeThatAllHaveTakenIsSureForEver() {
        Belonging n1 = n1(new Footing.Sure(), THREE);
        n1.refused(N3);
        assertTrue(n1.takesPart());
        assertEquals(List.of(), kept);
    }

    @Test
    void aNodeThatIsAloneWaitsForNobody() {
        Belonging n1 = n1(new Footing.New(), Members.withoutAddresses(List.of(N1), List.of()));
        assertTrue(n1.takesPart());
        assertEquals(List.of(new Footing.Sure()), kept);
    }

    /** It does not know the members before it has their log. */
    @Test
    void aNodeThatJoinsHearsWhoeverTakesIt() {
        Belonging n1 = n1(new Footing.New(), Members.NONE);
        assertFalse(n1.takesPart());
        n1.taken(0, N2);
        assertTrue(n1.takesPart());
        n1.members(THREE);
        n1.taken(0, N3);
        assertEquals(List.of(new Footing.Unconfirmed(), new Footing.Sure()), kept);
    }
}
