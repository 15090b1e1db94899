package io.quorate.core.dynamo;

import io.quorate.core.Bytes;

/** Sums the rows in key order while they change. */
final class Recount {

    private Bytes position = Bytes.EMPTY;
    private Totals totals = Totals.NONE;
    private boolean hasStrays;

    /** The first key that is not counted yet. */
    Bytes position() {
        return position;
    }

    Totals totals() {
        return totals;
    }

    /** Whether a merge has left a stray since the count began. */
    boolean hasStrays() {
        return hasStrays;
    }

    void add(Page page) {
        page.rows().forEach((key, row) -> totals = totals.plus(Totals.of(key, row)));
        position = page.next().orElse(Bytes.EMPTY);
    }

    void changed(Bytes key, Totals difference) {
        if (key.compareTo(position) < 0) totals = totals.plus(difference);
    }

    void strayed() {
        hasStrays = true;
    }
}
