package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.RangeQuery.Revisions;

import org.junit.jupiter.api.Test;

import java.util.OptionalInt;

/** What users build step by step. */
final class QueriesTest {

    private static final Bytes KEY = Bytes.utf8("key");

    @Test
    void boundsOnRevisionsAreSetApart() {
        assertEquals(new Revisions(3, 0, 0, 5), Revisions.ALL.withCreate(0, 5).withMod(3, 0));
    }

    @Test
    void eachQuorumOptionKeepsTheOthers() {
        var all = new QuorumOptions(OptionalInt.of(1), OptionalInt.of(2), true, true);
        var none = QuorumOptions.DEFAULT;
        assertEquals(all, none.withR(1).withW(2).sloppy().withBackgroundRepair());
        assertEquals(all, none.withBackgroundRepair().sloppy().withW(2).withR(1));
    }

    @Test
    void eachQuorumSettingKeepsTheOthers() {
        var rule = QuorumSettings.Conflict.LAST_WRITER_WINS;
        var all = QuorumSettings.of(3, 1, 2).with(rule);
        var none = QuorumSettings.DEFAULT.with(rule);
        assertEquals(all, none.withCopies(3).withR(1).withW(2));
        assertEquals(all, none.withW(2).withR(1).withCopies(3));
    }

    @Test
    void anOperationOfATransactionMayAskForWhatItReplaces() {
        var put = new Txn.Put(KEY, KEY, 7, Txn.Previous.WANTED);
        assertEquals(put, Txn.put(KEY, KEY, 7).withPrevious());
        var delete = new Txn.Delete(Keys.of(KEY), Txn.Previous.WANTED);
        assertEquals(delete, Txn.delete(Keys.of(KEY)).withPrevious());
    }
}
