package io.quorate.core.state;

import static io.quorate.core.access.Right.LEASE;
import static io.quorate.core.access.Right.LOCK;
import static io.quorate.core.access.Right.READ;
import static io.quorate.core.access.Right.WRITE;
import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.BOB;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.access.TestAccounts.range;
import static io.quorate.core.access.TestAccounts.take;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.TestAccounts;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Fence;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Version;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Optional;

/** The judgement at apply, in group 1 and by the copy of another group. */
@ParameterizedClass
@ValueSource(booleans = {true, false})
final class AuthorizerTest {

    private static final long TTL_NANOS = 60_000_000_000L;
    private static final Rejection DENIED = new Rejection.Forbidden(Access.DENIED);
    private static final Rejection UNAUTHENTICATED =
            new Rejection.Forbidden(Access.UNAUTHENTICATED);

    private final UsersFixture cluster = new UsersFixture();
    private final UsersFixture.Group group;
    private final int keyspace;

    /** Both users may write all keys below x, read those below m, lock job, and have leases. */
    AuthorizerTest(boolean isInFirstGroup) {
        group = isInFirstGroup ? cluster.first : cluster.other;
        keyspace = isInFirstGroup ? Keyspaces.DEFAULT : cluster.keyspace;
        cluster.setUpUsers();
        Grant[] grants = {
            writes(), reads(), range(LOCK, keyspace, "job", "job\0"), Grant.of(LEASE)
        };
        cluster.change(give("ann", grants), give("bob", grants));
    }

    private Grant writes() {
        return range(WRITE, keyspace, "", "x");
    }

    private Grant reads() {
        return range(READ, keyspace, "", "m");
    }

    private Command.Put put(String key) {
        return put(key, 0, Previous.LEFT_OUT);
    }

    private Command.Put put(String key, long lease, Previous previous) {
        return new Command.Put(keyspace, Bytes.utf8(key), Bytes.utf8("v"), lease, previous);
    }

    private Optional<Version> get(String key) {
        return group.state.get(keyspace, Bytes.utf8(key));
    }

    private Outcome done(Command command) {
        Outcome outcome = group.apply(command);
        assertFalse(outcome instanceof Outcome.Refused, outcome::toString);
        return outcome;
    }

    private void assertRefused(Rejection why, Command command) {
        List<String> rows = group.rows();
        long revision = group.state.revision();
        assertEquals(new Outcome.Refused(why), group.apply(command));
        assertEquals(rows, group.rows());
        assertEquals(revision, group.state.revision());
    }

    private long lease(Caller owner) {
        return ((Outcome.Leased) done(by(owner, new Command.GrantLease(0, TTL_NANOS)))).lease();
    }

    private long client(Caller owner) {
        return ((Outcome.Registered)
                        done(
                                by(
                                        owner,
                                        new Command.RegisterClient(
                                                TTL_NANOS, Command.Order.BY_SEQUENCE))))
                .client();
    }

    private static Command.Once once(long client, long sequence, Command.Write write) {
        return new Command.Once(client, sequence, 1, CommandCodec.encode(write));
    }

    private static Command.Txn txn(Operation success, Operation... failure) {
        return new Command.Txn(List.of(), List.of(success), List.of(failure));
    }

    private Compare compare(String key, Compare.Field field, long operand) {
        return new Compare(
                new Keys.One(keyspace, Bytes.utf8(key)),
                new Compare.Test.Number(field, Compare.Relation.EQUAL, operand));
    }

    /** After etcd's GHSA-rfx7-8w68-q57q. */
    @Test
    void aForbiddenPutInANestedBranchThatIsNotTakenDeniesTheTransaction() {
        assertRefused(DENIED, by(ANN, txn(put("a"), txn(put("b"), put("x")))));
        done(by(ANN, txn(put("a"), txn(put("b"), put("c")))));
    }

    /** After etcd's CVE-2026-44283. */
    @Test
    void aPreviousValueInATransactionNeedsTheRightToRead() {
        assertRefused(DENIED, by(ANN, txn(put("n", 0, Previous.WANTED))));
        done(by(ANN, txn(put("n"))));
    }

    @Test
    void aCompareNeedsTheRightToRead() {
        assertRefused(
                DENIED,
                by(
                        ANN,
                        new Command.Txn(
                                List.of(compare("n", Compare.Field.VERSION, 0)),
                                List.of(put("n")),
                                List.of())));
    }

    /** After etcd's CVE-2023-32082. */
    @Test
    void theLeaseOfAnotherUserDoesNotExist() {
        long lease = lease(BOB);
        group.state = new KeyValueMachine(group.store);
        var unknown = new Rejection.UnknownLease(lease);
        assertRefused(unknown, by(ANN, put("a", lease, Previous.LEFT_OUT)));
        assertRefused(unknown, by(ANN, txn(put("a", lease, Previous.LEFT_OUT))));
        assertRefused(unknown, by(ANN, new Command.LeaseTimeToLive(lease)));
        assertRefused(unknown, by(ANN, new Command.KeepAliveLease(lease)));
        assertRefused(unknown, by(ANN, new Command.RevokeLease(lease)));
        assertRefused(
                new Rejection.LeaseExists(lease),
                by(ANN, new Command.GrantLease(lease, TTL_NANOS)));
        assertEquals(List.of(), group.state.leases(group.state.accounts().owner(ANN)));
        assertEquals(List.of(lease), group.state.leases(group.state.accounts().owner(BOB)));
        done(by(BOB, put("a", lease, Previous.LEFT_OUT)));
        done(by(TestAccounts.ROOT, new Command.RevokeLease(lease)));
    }

    @Test
    void theLeaseOfAKeyWithATimeToLiveIsItsWriters() {
        done(
                by(
                        BOB,
                        new Command.Put(
                                keyspace,
                                Bytes.utf8("a"),
                                Bytes.EMPTY,
                                0,
                                TTL_NANOS,
                                Previous.LEFT_OUT)));
        long lease = get("a").orElseThrow().lease();
        assertRefused(new Rejection.UnknownLease(lease), by(ANN, new Command.RevokeLease(lease)));
    }

    @Test
    void nobodyGivesUpThePlaceOfAnotherUserInALocksQueue() {
        long lease = lease(BOB);
        done(new Command.By(BOB, Command.Purpose.LOCK, put("job/1", lease, Previous.LEFT_OUT)));
        var leave =
                new Command.Txn(
                        List.of(compare("job/1", Compare.Field.LEASE, lease)),
                        List.of(new Command.Delete(keyspace, Bytes.utf8("job/1"))),
                        List.of());
        assertRefused(
                new Rejection.UnknownLease(lease),
                new Command.By(ANN, Command.Purpose.LOCK, leave));
        done(new Command.By(BOB, Command.Purpose.LOCK, leave));
        assertEquals(Optional.empty(), get("job/1"));
    }

    @Test
    void whatWasMadeWhileUsersWereOffIsEverybodys() {
        cluster.change(new AccountChange.Disable());
        long lease = lease(BOB);
        long client = client(BOB);
        cluster.change(new AccountChange.Enable(""));
        done(by(ANN, once(client, 1, put("a", lease, Previous.LEFT_OUT))));
    }

    @Test
    void theAnswerInEverybodysClientIsOnlyForItsUser() {
        cluster.change(new AccountChange.Disable());
        long client = client(BOB);
        cluster.change(new AccountChange.Enable(""));
        Command.Once first = once(client, 1, put("a"));
        done(by(BOB, first));
        group.state = new KeyValueMachine(group.store);
        done(by(BOB, first));
        assertEquals(
                new Outcome.Refused(new Rejection.UnknownClient(client)),
                group.apply(by(ANN, first)));
    }

    @Test
    void aLeaseTakesItsKeysWhateverItsOwnerMayDoByThen() {
        done(by(BOB, put("a", lease(BOB), Previous.LEFT_OUT)));
        cluster.change(new AccountChange.DeleteUser("bob"));
        done(new Command.ExpireLeases(TTL_NANOS));
        assertEquals(Optional.empty(), get("a"));
    }

    @Test
    void theClientOfAnotherUserDoesNotExist() {
        long client = client(BOB);
        Command.Once first = once(client, 1, put("a"));
        done(by(BOB, first));
        group.state = new KeyValueMachine(group.store);
        var unknown = new Rejection.UnknownClient(client);
        assertRefused(unknown, by(ANN, first));
        assertRefused(unknown, by(ANN, once(client, 2, put("a"))));
        assertRefused(unknown, by(ANN, new Command.KeepAliveClient(client)));
        assertRefused(unknown, by(ANN, new Command.UnregisterClient(client)));
        cluster.change(take("ann", writes()));
        assertRefused(DENIED, by(ANN, first));
    }

    @Test
    void aRepeatedWriteIsDoneButItsResponseIsWithheldOnceItsRightIsGone() {
        long client = client(ANN);
        Command.Once write = once(client, 1, put("a", 0, Previous.WANTED));
        Outcome outcome = done(by(ANN, write));
        cluster.change(take("ann", reads()));
        assertRefused(new Rejection.ResponseWithheld(), by(ANN, write));
        assertRefused(DENIED, by(ANN, once(client, 1, put("b", 0, Previous.WANTED))));
        cluster.change(give("ann", reads()));
        assertEquals(outcome, group.apply(by(ANN, write)));
    }

    @Test
    void aRepeatedWriteGetsItsResponseAfterANewSignIn() {
        Command.Once write = once(client(ANN), 1, put("a"));
        Outcome outcome = done(by(ANN, write));
        cluster.change(new AccountChange.SignOut("ann"));
        assertRefused(UNAUTHENTICATED, by(ANN, write));
        assertEquals(outcome, group.apply(by(new Caller(ANN.user(), 1), write)));
    }

    @Test
    void aDeniedWriteUsesNoSequenceNumberAndRenewsNoClient() {
        long client = client(ANN);
        done(new Command.ExpireLeases(TTL_NANOS / 2));
        assertRefused(DENIED, by(ANN, once(client, 1, put("x"))));
        done(by(ANN, once(client, 1, put("a"))));
    }

    @Test
    void aFenceOnAForbiddenKeyIsDeniedWhetherItIsStaleOrNot() {
        done(by(TestAccounts.ROOT, put("other/1")));
        long created = get("other/1").orElseThrow().createRevision();
        for (long revision : List.of(created, created + 1)) {
            assertRefused(
                    DENIED,
                    by(
                            ANN,
                            new Command.Fenced(
                                    new Fence(keyspace, Bytes.utf8("other/1"), revision),
                                    put("a"))));
        }
    }

    @Test
    void aCommandWithoutAUserIsOneOfAnonymous() {
        assertRefused(UNAUTHENTICATED, put("a"));
        assertRefused(UNAUTHENTICATED, new Command.GrantLease(0, TTL_NANOS));
        cluster.change(new AccountChange.GrantRole("anonymous", "ann"));
        done(put("a"));
        long lease = lease(ANN);
        assertRefused(new Rejection.UnknownLease(lease), new Command.RevokeLease(lease));
    }

    @Test
    void aRightThatIsTakenWhileACommandIsOnItsWayDeniesItOnEveryReplica() {
        var replica = new UsersFixture();
        UsersFixture.Group follower = group == cluster.first ? replica.first : replica.other;
        done(by(ANN, put("a")));
        cluster.change(take("ann", writes()));
        assertRefused(DENIED, by(ANN, put("b")));

        List<Outcome> outcomes = List.of();
        while (follower.state.applied().index() < group.log.size()) {
            outcomes =
                    follower.state
                            .apply(
                                    group.log.subList(
                                            (int) follower.state.applied().index(),
                                            group.log.size()))
                            .orElseThrow();
        }
        assertEquals(new Outcome.Refused(DENIED), outcomes.getLast());
        assertEquals(group.state.digest(), follower.state.digest());
        assertEquals(group.rows(), follower.rows());
    }
}
