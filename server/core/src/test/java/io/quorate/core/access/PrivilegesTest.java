package io.quorate.core.access;

import static io.quorate.core.access.Right.LEASE;
import static io.quorate.core.access.Right.LOCK;
import static io.quorate.core.access.Right.READ;
import static io.quorate.core.access.Right.WRITE;
import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.access.TestAccounts.key;
import static io.quorate.core.access.TestAccounts.range;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

final class PrivilegesTest {

    /** The bounds of grants and requests, ascending. */
    private static final List<String> BOUNDS = List.of("", "a", "a\0", "ab", "b", "c", "\u00ff");

    /** The bounds, and a key between each two that have one. */
    private static final List<String> KEYS =
            List.of(
                    "",
                    "\0",
                    "a",
                    "a\0",
                    "aa",
                    "ab",
                    "ac",
                    "b",
                    "bb",
                    "c",
                    "d",
                    "\u00ff",
                    "\u00ff\u00ff");

    private static boolean holds(Predicate<Privileges> demand, Grant... grants) {
        return TestAccounts.with(grants).authorize(ANN, demand) == Access.ALLOWED;
    }

    private static Predicate<Privileges> reads(String start, String end) {
        return user -> user.covers(READ, 1, Bytes.utf8(start), Bytes.utf8(end));
    }

    @Test
    void theIndexOfOneRightInOneKeyspaceAnswersForNoOther() {
        assertTrue(
                holds(
                        user ->
                                user.covers(READ, 1, Bytes.EMPTY, Bytes.EMPTY)
                                        && !user.covers(READ, 2, Bytes.EMPTY, Bytes.EMPTY)
                                        && !user.covers(Right.WRITE, 1, Bytes.EMPTY, Bytes.EMPTY),
                        range(READ, 1, "", "")));
    }

    @Test
    void aLockNeedsBothTheRightsToReadAndToWriteItsKeys() {
        Predicate<Privileges> locks = user -> user.coversLock(1, Bytes.utf8("a"));
        Grant read = range(READ, 1, "a/", "a0");
        Grant write = range(Right.WRITE, 1, "a/", "a0");
        assertTrue(holds(locks, read, write));
        assertFalse(holds(locks, read));
        assertFalse(holds(locks, write));
        assertFalse(holds(user -> locks.test(user.needingRightLock()), read, write));
    }

    @Test
    void aTenantOwnsOnlyTheKeyspacesThatItMayReadAndWriteWhole() {
        Accounts accounts =
                TestAccounts.after(
                        TestAccounts.with(
                                range(READ, 3, "", ""),
                                range(Right.WRITE, 3, "a", ""),
                                range(Right.WRITE, 4, "", "")),
                        new AccountChange.SetHome("ann", 2));
        Privileges ann =
                accounts.privileges(accounts.named("ann").orElseThrow().caller()).orElseThrow();
        assertEquals(List.of(2), Stream.of(1, 2, 3, 4).filter(ann::owns).toList());
        assertEquals(List.of(2, 3, 4), Stream.of(1, 2, 3, 4).filter(ann::names).toList());
    }

    @Test
    void aUserOwnsNoKeyspaceWithoutAHomeOrByAGrantOnAllOfThem() {
        assertFalse(holds(user -> user.owns(3), range(READ, 3, "", ""), range(WRITE, 3, "", "")));

        Accounts accounts =
                TestAccounts.after(
                        TestAccounts.with(Grant.of(READ), Grant.of(WRITE)),
                        new AccountChange.SetHome("ann", 2));
        Caller tenant = accounts.named("ann").orElseThrow().caller();
        assertEquals(
                Access.DENIED, accounts.authorize(tenant, user -> user.ownsAny(id -> id != 2)));
    }

    @Test
    void adjacentGrantsJoinInAnyOrder() {
        assertTrue(
                holds(
                        reads("a", "d"),
                        range(READ, 1, "c", "d"),
                        range(READ, 0, "b", "c"),
                        range(READ, 1, "a", "b")));
    }

    @Test
    void aGapOfOneKeyDeniesTheWholeRange() {
        assertFalse(holds(reads("a", "d"), range(READ, 1, "a", "b"), range(READ, 1, "b\0", "d")));
    }

    /** After etcd's GHSA-xg4h-6gfc-h4m8. */
    @Test
    void aRangeWithoutAnEndNeedsAGrantWithoutOne() {
        assertFalse(holds(reads("a", ""), key(READ, "a")));
        assertTrue(holds(reads("a", ""), key(READ, "a"), range(READ, 1, "a\0", "")));
    }

    @Test
    void anEmptyOrInvertedRangeCountsAsItsFirstKey() {
        assertTrue(holds(reads("b", "b").and(reads("b", "a")), key(READ, "b")));
        assertFalse(holds(reads("b", "b").or(reads("b", "a")), range(READ, 1, "a", "b")));
    }

    @Test
    void rangesAreCoveredExactlyIfEachOfTheirKeysIs() {
        var random = new SplittableRandom(34);
        int covered = 0;
        int rounds = 500;
        for (int round = 0; round < rounds; round++) {
            List<Grant> grants =
                    Stream.generate(() -> grant(random)).limit(random.nextInt(8)).toList();
            Accounts accounts =
                    TestAccounts.after(
                            TestAccounts.with(grants.stream().limit(3).toArray(Grant[]::new)),
                            give("bob", grants.stream().skip(3).toArray(Grant[]::new)),
                            new AccountChange.GrantRole("ann", "bob"));
            for (String start : BOUNDS) {
                for (String end : BOUNDS) {
                    boolean expected =
                            KEYS.stream()
                                    .filter(key ->
                                            key.equals(start)
                                                    || contains(
                                                            Bytes.utf8(start),
                                                            Bytes.utf8(end),
                                                            key))
                                    .allMatch(key ->
                                            grants.stream()
                                                    .anyMatch(grant -> letsRead(grant, key)));
                    assertEquals(
                            expected,
                            accounts.authorize(ANN, reads(start, end)) == Access.ALLOWED,
                            () -> start + ".." + end + " by " + grants);
                    if (expected) covered++;
                }
            }
        }
        assertEquals(
                0.5,
                (double) covered / rounds / BOUNDS.size() / BOUNDS.size(),
                0.4,
                "both answers are common");
    }

    private static Grant grant(SplittableRandom random) {
        int start = random.nextInt(BOUNDS.size());
        int end = (random.nextInt(start, BOUNDS.size()) + 1) % BOUNDS.size();
        return range(
                random.nextInt(4) > 0 ? READ : WRITE,
                random.nextInt(3),
                BOUNDS.get(start),
                BOUNDS.get(end));
    }

    private static boolean letsRead(Grant grant, String key) {
        return grant.right() == READ
                && grant.keyspace() != 2
                && contains(grant.start(), grant.endOrEmpty(), key);
    }

    private static boolean contains(Bytes start, Bytes end, String key) {
        return start.compareTo(Bytes.utf8(key)) <= 0
                && (end.isEmpty() || Bytes.utf8(key).compareTo(end) < 0);
    }

    @ParameterizedTest
    @EnumSource
    void aRightIncludesOnlyWhatTheManualSays(Right granted) {
        List<Right> expected =
                switch (granted) {
                    case ROOT -> List.of(Right.values());
                    case OPERATE, BACKUP -> List.of(Right.OBSERVE, granted);
                    case READ, WRITE, LOCK, LEASE, OBSERVE -> List.of(granted);
                };
        assertEquals(
                expected,
                Stream.of(Right.values())
                        .filter(right -> holds(user -> user.has(right), Grant.of(granted)))
                        .toList());
    }

    @Test
    void onlyReadsWritesAndLocksAreGrantedForARangeOfKeys() {
        assertEquals(
                List.of(READ, WRITE, LOCK),
                Stream.of(Right.values()).filter(Right::isOfKeys).toList());
    }

    @Test
    void aUserSeesOnlyKeyspacesInWhichItHasARight() {
        Grant[] grants = {range(WRITE, 7, "a", "b"), Grant.of(LEASE)};
        assertTrue(holds(user -> user.sees(7), grants));
        assertFalse(holds(user -> user.sees(8), grants));
        assertTrue(holds(user -> user.sees(8), Grant.of(Right.OBSERVE)));
        assertTrue(holds(user -> user.seesAny(id -> id == 7), grants));
        assertFalse(holds(user -> user.seesAny(id -> id == 8), grants));
    }

    @ParameterizedTest
    @CsvSource({
        "jobs/1f, true",
        "jobs, true",
        "jobs/a/1f, false",
        "jobs2/1f, false",
        "/jobs, false"
    })
    void aKeyBelongsToTheLockThatIsNamedBeforeItsLastSlash(String key, boolean isCovered) {
        assertEquals(
                isCovered, holds(user -> user.coversLockOf(1, Bytes.utf8(key)), key(LOCK, "jobs")));
    }
}
