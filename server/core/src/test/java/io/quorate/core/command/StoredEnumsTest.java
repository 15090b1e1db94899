package io.quorate.core.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.access.Access;

import org.junit.jupiter.api.Test;

import java.util.Arrays;

/** Entries and rows hold these constants by their ordinals, so a new one must come last. */
final class StoredEnumsTest {

    @Test
    void storedConstantsKeepTheOrderOfTheReleases() {
        assertOrder("[VERSION, CREATE_REVISION, MOD_REVISION, LEASE]", Compare.Field.values());
        assertOrder("[EQUAL, NOT_EQUAL, LESS, GREATER]", Compare.Relation.values());
        assertOrder(
                "[KEY, VERSION, CREATE_REVISION, MOD_REVISION, VALUE]", Selection.SortBy.values());
        assertOrder("[ASCENDING, DESCENDING]", Selection.Direction.values());
        assertOrder("[CONSENSUS, QUORUM]", Keyspace.Replication.values());
        assertOrder("[LIVE, DELETED]", Keyspace.Stage.values());
        assertOrder("[ALLOWED, DENIED, UNAUTHENTICATED]", Access.values());
    }

    private static void assertOrder(String expected, Enum<?>[] constants) {
        assertEquals(expected, Arrays.toString(constants));
    }
}
