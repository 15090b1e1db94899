package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.store.Family;
import io.quorate.core.store.StoreBatch;

import java.util.List;

/**
 * Index rows of HISTORY that point to compacted changes. They have to be removed before these changes.
 *
 * @param next the change after the last one of the page
 * @param ways the rows of HISTORY that point to the changes of the page
 * @param rows the number of changes in the page
 */
public record ForgottenPage(ChangeId next, List<Bytes> ways, int rows) implements Forgotten {

    public ForgottenPage {
        ways = List.copyOf(ways);
    }

    @Override
    public void remove(StoreBatch batch) {
        for (Bytes way : ways) batch.delete(Family.HISTORY, way);
    }
}
