package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Right;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a node concludes while its groups and its directory are of different ages. */
final class KnownRightsTest {

    private static final GroupId SECOND = new GroupId(2);

    @AutoClose private final TestAccessControl node = new TestAccessControl();
    private final KnownRights rights = node.access.rights();

    @BeforeEach
    void enable() {
        node.enable();
    }

    @Test
    void aGroupIsJudgedByItsOwnCopyWhileThatIsNewerThanGroupOne() {
        try (var ahead = new TestAccessControl()) {
            ahead.enable();
            ahead.change(new AccountChange.SignOut("root"));

            node.access.add(SECOND, ahead.state);
            assertSame(ahead.state.accounts(), rights.newest(SECOND));

            node.access.remove(SECOND);
            assertSame(node.state.accounts(), rights.newest(SECOND));
        }
    }

    @Test
    void aNameMeansTheKeyspaceOfAGroupOnlyIfThatHasTheName() {
        int mine = node.addKeyspaceWithGroup("mine");
        int theirs = node.addKeyspaceWithGroup("theirs");
        var behind = new KnownRights(node.state::directory);

        assertEquals(mine, behind.keyspace(SECOND, "mine"));
        assertEquals(KnownRights.NO_KEYSPACE, behind.keyspace(SECOND, "theirs"));
        assertEquals(theirs, rights.keyspace(SECOND, "theirs"));
        assertEquals(
                List.of("mine"), Stream.of("mine", "missing").filter(rights::hasKeyspace).toList());
    }

    @Test
    void aKeyspaceWhoseGroupIsGoneIsNotTakenForOneOfGroupOne() {
        var _ = node.addKeyspaceWithGroup("gone");
        var ahead = new KnownRights(() -> Directory.EMPTY);
        ahead.add(GroupId.FIRST, node.state);

        assertEquals(Optional.empty(), ahead.select("gone"));
        assertFalse(rights.select("gone").orElseThrow().isDefault());
        assertTrue(ahead.select("default").orElseThrow().isDefault());
    }

    @Test
    void aTenantSharesGroupOneOnceItHasARightInAKeyspaceThere() {
        var _ =
                node.addUser(
                        "tenant",
                        TestAccessControl.grant(Right.READ, node.addKeyspace("shared"), "", ""));
        node.change(new AccountChange.SetHome("tenant", node.addKeyspaceWithGroup("home")));

        assertTrue(rights.sharesGroup(node.privileges("tenant"), GroupId.FIRST));
    }
}
