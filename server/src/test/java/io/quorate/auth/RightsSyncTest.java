package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.api.group.FakeReplica;
import io.quorate.core.NodeId;
import io.quorate.core.access.AccountChange;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** How long a node trusts its copy of the rights. */
final class RightsSyncTest {

    @Test
    void theRightsAreStaleOnlyAfterTheLimitHasPassedWithoutALeader() {
        long[] nanos = {100};
        var sync =
                new RightsSync(
                        Runnable::run, _ -> {}, () -> nanos[0], Optional.of(Duration.ofNanos(10)));
        nanos[0] += 10;
        sync.tick(false);
        assertFalse(sync.isTooStale());
        nanos[0]++;
        sync.tick(false);
        assertTrue(sync.isTooStale());
        sync.tick(true);
        assertFalse(sync.isTooStale());
    }

    @Test
    void onlyACatchUpThatTheLeaderConfirmsMakesStaleRightsCurrent() {
        long[] nanos = {0};
        var replica = new FakeReplica();
        replica.drive(new KeyValueMachine(new MemoryStore()));
        var sync =
                new RightsSync(
                        Runnable::run, replica::post, () -> nanos[0], Optional.of(Duration.ZERO));
        nanos[0]++;
        sync.tick(false);

        for (boolean confirms : List.of(false, true)) {
            replica.confirmsReads = confirms;
            sync.catchUp(isCurrent -> assertEquals(confirms, isCurrent));
            replica.turn();
            assertEquals(!confirms, sync.isTooStale());
        }
    }

    /** The engine of a member that is told how far its leader has committed. */
    private record Follower(Optional<NodeId> leader, long commitIndex) implements EngineView {

        @Override
        public EngineStatus.Role role() {
            return EngineStatus.Role.FOLLOWER;
        }

        @Override
        public long round() {
            return 1;
        }

        @Override
        public long lastIndex() {
            return commitIndex;
        }

        @Override
        public Members members() {
            return Members.NONE;
        }
    }

    /** Ticks at a later time than the last tick, however coarse the clock is. */
    private static boolean isStaleAfterATick(TestAccessControl node) {
        long before = System.nanoTime();
        while (System.nanoTime() == before) Thread.onSpinWait();
        node.access.tick();
        return node.access.sync().isTooStale();
    }

    @Test
    void aMemberIsStaleWithoutALeaderAndWhileItDoesNotApplyWhatIsCommitted() {
        try (var node = new TestAccessControl(Optional.of(Duration.ZERO))) {
            node.enable();
            long next = node.state.applied().index() + 1;
            node.access.follow(new Follower(Optional.of(new NodeId("n1")), next));
            assertFalse(isStaleAfterATick(node));
            assertTrue(isStaleAfterATick(node));

            node.change(new AccountChange.SignOut("root"));
            assertFalse(isStaleAfterATick(node));

            node.access.follow(new Follower(Optional.empty(), next));
            assertTrue(isStaleAfterATick(node));
        }
    }

    @Test
    void anOpenStreamIsAuthorizedAgainWhenItsMemberBecomesStale() {
        try (var node = new TestAccessControl(Optional.of(Duration.ZERO))) {
            node.access.follow(new Follower(Optional.of(new NodeId("n1")), 0));
            assertFalse(isStaleAfterATick(node));
            var checks = new AtomicInteger();
            node.openStream(checks::incrementAndGet);

            node.access.follow(new Follower(Optional.empty(), 0));

            assertTrue(isStaleAfterATick(node));
            assertEquals(1, checks.get());
        }
    }
}
