package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;

/** One change to the {@link RowStore}. */
public sealed interface StoreEdit {

    /** Replaces a stored row. {@link Row#NONE} stands for no row. */
    record SetRow(Bytes key, Row after) implements StoreEdit {}

    record DropTombstone(Bytes key) implements StoreEdit {}

    /** Removes a row that cannot be read. */
    record DropRow(Bytes key) implements StoreEdit {}

    /**
     * Removes all rows, with their entries in the list of changes and in the expiry index. The
     * writes kept for hinted handoff stay.
     */
    record DropAllRows() implements StoreEdit {}

    record SetExpiry(Expiry expiry) implements StoreEdit {}

    record DropExpiry(Expiry expiry) implements StoreEdit {}

    record ListChange(Dot dot, Bytes key) implements StoreEdit {}

    record DropChanges(DotSet dots) implements StoreEdit {}

    record SetHint(Hint hint) implements StoreEdit {}

    record DropHint(Hint.Id id) implements StoreEdit {}
}
