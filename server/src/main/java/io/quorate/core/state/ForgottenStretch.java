package io.quorate.core.state;

import io.quorate.core.store.Family;
import io.quorate.core.store.StoreBatch;

/**
 * A range of changes to which no row of HISTORY leads any more.
 *
 * @param from the first change
 * @param to the change after the last one
 */
public record ForgottenStretch(ChangeId from, ChangeId to) implements Forgotten {

    @Override
    public void remove(StoreBatch batch) {
        batch.deleteRange(Family.CHANGES, Rows.change(from), Rows.change(to));
    }
}
