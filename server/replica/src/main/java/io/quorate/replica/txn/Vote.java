package io.quorate.replica.txn;

import io.quorate.core.command.Outcome;
import io.quorate.core.state.txn.PartState;

/** What other groups need to know of one group's part of a transaction. */
public sealed interface Vote {

    /** The group holds the part's locks. Its results will take about {@code resultBytes}. */
    record Yes(int resultBytes) implements Vote {}

    record No(Outcome response) implements Vote {}

    /** The group has applied its part. */
    record Finished(long revision) implements Vote {}

    static Vote of(PartState part) {
        return switch (part) {
            case PartState.Prepared prepared -> new Yes(prepared.resultBytes());
            case PartState.Refused(Outcome response) -> new No(response);
            case PartState.Finished(long revision) -> new Finished(revision);
        };
    }
}
