package io.quorate.replica.watch;

import static io.quorate.core.access.Right.READ;
import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.access.TestAccounts.take;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.TestAccounts;
import io.quorate.core.command.Command;
import io.quorate.core.state.KeyValueMachine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** An open watch gets each event before its right is taken, none after, and then ends. */
final class WatchRightsTest {

    private static final long SELDOM = 60_000_000_000L;
    private static final Command TAKE = new Command.ChangeAccounts(take("ann", Grant.of(READ)));
    private static final Command GIVE = new Command.ChangeAccounts(give("ann", Grant.of(READ)));
    private static final Optional<WatchEnd> DENIED =
            Optional.of(new WatchEnd.Forbidden(Access.DENIED));

    /** So small that a watch which waits falls behind, and needs several pages. */
    private static final WatchLimits TIGHT = new WatchLimits(10, 300, 200, 3, 5, 1_000, 1, SELDOM);

    private record UserSink(Caller caller, RecordingSink sink) implements WatchSink {

        @Override
        public Access authorize(KeyValueMachine state) {
            return state.accounts().authorize(caller, user -> user.has(READ));
        }

        @Override
        public boolean isReady() {
            return sink.isReady();
        }

        @Override
        public void send(WatchBatch batch) {
            sink.send(batch);
        }

        @Override
        public void end(WatchEnd why) {
            sink.end(why);
        }
    }

    private final WatchedMachine machine = new WatchedMachine(TIGHT);
    private RecordingSink sink = RecordingSink.endless();

    @BeforeEach
    void setUpUsers() {
        for (AccountChange change : TestAccounts.SET_UP)
            machine.apply(new Command.ChangeAccounts(change));
        machine.apply(GIVE);
    }

    private long open(Caller caller, RecordingSink its) {
        long id =
                machine.hub
                        .open(WatchedMachine.key("a"), 0, SELDOM, new UserSink(caller, its))
                        .orElseThrow();
        machine.settle();
        return id;
    }

    private static Command put(String value) {
        return by(TestAccounts.ROOT, WatchedMachine.put("a", value));
    }

    private static List<String> values(RecordingSink sink) {
        return sink.events().stream()
                .map(event ->
                        new String(
                                event.version().orElseThrow().value().toArray(),
                                StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void theEventsOfOneTurnAreCutAtTheChangeOfRights() {
        RecordingSink ofRoot = RecordingSink.endless();
        open(ANN, sink);
        open(TestAccounts.ROOT, ofRoot);
        machine.apply(put("1"), TAKE);
        machine.apply(put("2"));
        machine.settle();
        assertEquals(List.of("1"), values(sink));
        assertEquals(machine.state.accounts().version(), sink.through());
        assertEquals(DENIED, sink.end());
        assertEquals(List.of("1", "2"), values(ofRoot));
        assertEquals(Optional.empty(), ofRoot.end());
    }

    @Test
    void anIdleWatchEndsAtOnceWithItsCredential() {
        open(ANN, sink);
        machine.apply(new Command.ChangeAccounts(new AccountChange.SignOut("ann")));
        machine.turn();
        assertEquals(Optional.of(new WatchEnd.Forbidden(Access.UNAUTHENTICATED)), sink.end());
        assertEquals(0, machine.hub.size());
    }

    @Test
    void aWatchThatIsBehindReadsFromTheStoreUpToTheChangeEvenIfTheRightIsBack() {
        sink = new RecordingSink(1);
        long id = open(ANN, sink);
        List<String> before = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        before.forEach(value -> machine.apply(put(value)));
        machine.apply(TAKE);
        machine.apply(put("secret"), GIVE);
        machine.apply(put("later"));
        machine.settle();
        assertEquals(Optional.empty(), sink.end());

        sink.addCapacity(100);
        machine.hub.handle(new WatchSignal.Ready(id));
        machine.turn();
        assertEquals(1, machine.hub.behind());
        machine.settle();
        assertEquals(before, values(sink));
        assertEquals(DENIED, sink.end());
    }

    /** The node cannot tell when the right was taken among the changes that it has skipped. */
    @Test
    void aSnapshotThatTakesTheRightShowsNoneOfItsEvents() {
        open(ANN, sink);
        machine.apply(put("1"));
        machine.install(put("2"), TAKE, put("secret"));
        machine.settle();
        assertEquals(List.of("1"), values(sink));
        assertEquals(DENIED, sink.end());
    }

    /** Its user may read those events by now, as the past of the key. */
    @Test
    void aSnapshotInWhichTheRightGoesAndComesBackEndsNoWatch() {
        open(ANN, sink);
        machine.install(put("1"), TAKE, put("2"), GIVE, put("3"));
        machine.settle();
        assertEquals(List.of("1", "2", "3"), values(sink));
        assertEquals(Optional.empty(), sink.end());
    }

    @Test
    void aSnapshotThatChangesOtherRightsLosesNoEvent() {
        open(ANN, sink);
        machine.install(
                put("1"),
                new Command.ChangeAccounts(new AccountChange.DeleteUser("bob")),
                put("2"));
        machine.settle();
        assertEquals(List.of("1", "2"), values(sink));
        assertEquals(Optional.empty(), sink.end());
    }

    @Test
    void aWatchFromBeforeUsersWereOnEndsWithTheRightsOfAnonymous() {
        machine.apply(new Command.ChangeAccounts(new AccountChange.Disable()));
        open(Caller.ANONYMOUS, sink);
        machine.apply(put("1"), new Command.ChangeAccounts(new AccountChange.Enable("")));
        machine.apply(
                put("2"),
                new Command.ChangeAccounts(
                        new AccountChange.RevokeRole("anonymous", "unrestricted")));
        machine.apply(put("3"));
        machine.settle();
        assertEquals(List.of("1", "2"), values(sink));
        assertEquals(Optional.of(new WatchEnd.Forbidden(Access.UNAUTHENTICATED)), sink.end());
    }
}
