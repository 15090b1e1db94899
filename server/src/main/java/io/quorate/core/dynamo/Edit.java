package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Row;

/** One change to the {@link Rows}. */
public sealed interface Edit {

    /** Replaces a stored row. {@link Row#NONE} stands for no row. */
    record SetRow(Bytes key, Row after) implements Edit {}

    /** The row of a key has no tombstone any more. */
    record DropRemains(Bytes key) implements Edit {}

    /** Removes a row that cannot be read. */
    record DropRow(Bytes key) implements Edit {}

    record ListChange(Dot dot, Bytes key) implements Edit {}

    record DropChanges(Dots dots) implements Edit {}

    record SetHint(Hint hint) implements Edit {}

    record DropHint(Hint.Id id) implements Edit {}
}
