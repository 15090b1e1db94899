package io.quorate.auth;

import static io.quorate.auth.TestAccessControl.grant;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Right;
import io.quorate.core.command.Command;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A call gets only a keyspace that its user may see, and learns nothing of the others. */
final class KeyspaceSelectorTest {

    private final TestAccessControl node = new TestAccessControl();

    @BeforeEach
    void enable() {
        node.enable();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** The name of the selected keyspace, "none", or the code of the refusal. */
    private String select(String user, Optional<String> named) {
        List<String> results = new ArrayList<>();
        new KeyspaceSelector(node.access, new Credential.Certificate(Optional.of(user), List.of()))
                .select(
                        named,
                        why -> results.add(why.getStatus().getCode().name()),
                        found -> results.add(found.map(SelectedKeyspace::name).orElse("none")));
        node.runLoop();
        assertEquals(1, results.size());
        return results.getFirst();
    }

    @Test
    void aHiddenKeyspaceAndAMissingOneGetTheSameError() {
        var _ = node.addUser("app", grant(Right.READ, node.addKeyspace("mine"), "", ""));
        var _ = node.addKeyspaceWithGroup("theirs");
        assertEquals("mine", select("app", Optional.of("mine")));
        assertEquals("default", select("app", Optional.of("default")));
        assertEquals("PERMISSION_DENIED", select("app", Optional.of("theirs")));
        assertEquals("PERMISSION_DENIED", select("app", Optional.of("missing")));
        assertEquals("NOT_FOUND", select("root", Optional.of("missing")));
    }

    @Test
    void aCallThatNamesNoKeyspaceGetsItsUsersHome() {
        node.change(new AccountChange.SetHome("tenant", node.addKeyspaceWithGroup("home")));
        assertEquals("home", select("tenant", Optional.empty()));
        assertEquals("none", select("root", Optional.empty()));
    }

    @Test
    void aTenantWhoseHomeIsDeletedDoesNotFallBackToTheDefaultKeyspace() {
        int home = node.addKeyspaceWithGroup("home");
        node.change(new AccountChange.SetHome("tenant", home));

        node.applyAsRoot(new Command.DeleteKeyspace(home));

        assertEquals("NOT_FOUND", select("tenant", Optional.empty()));
        node.replica.confirmsReads = false;
        assertEquals("UNAVAILABLE", select("tenant", Optional.empty()));
    }

    @Test
    void aMemberThatLagsLearnsOfANewTenantBeforeItSelectsNoKeyspace() {
        int home = node.addKeyspaceWithGroup("home");
        node.change(new AccountChange.SetHome("other", home));
        List<Optional<Integer>> selected = new ArrayList<>();
        new KeyspaceSelector(node.access, new Credential.Certificate(Optional.of("new"), List.of()))
                .select(
                        Optional.empty(),
                        Assertions::fail,
                        found -> selected.add(found.map(SelectedKeyspace::id)));

        node.change(new AccountChange.SetHome("new", home));
        node.runLoop();

        assertEquals(List.of(Optional.of(home)), selected);
    }
}
