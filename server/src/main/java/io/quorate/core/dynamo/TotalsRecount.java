package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.dynamo.api.RowTotals;

/** Recomputes the row totals in key order, allowing for concurrent changes. */
final class TotalsRecount {

    private Bytes position = Bytes.EMPTY;
    private RowTotals totals = RowTotals.NONE;
    private boolean hasStrays;

    /** The first key that is not counted yet. */
    Bytes position() {
        return position;
    }

    RowTotals totals() {
        return totals;
    }

    /** Whether a merge has stored a dot that the clock lacks (a stray) since the count began. */
    boolean hasStrays() {
        return hasStrays;
    }

    void add(RowPage page) {
        page.rows().forEach((key, row) -> totals = totals.plus(RowTotals.of(key, row)));
        position = page.next().orElse(Bytes.EMPTY);
    }

    void onRowChanged(Bytes key, RowTotals difference) {
        if (key.compareTo(position) < 0) totals = totals.plus(difference);
    }

    void markStray() {
        hasStrays = true;
    }
}
