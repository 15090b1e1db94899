package io.quorate.core.state.txn;

import io.quorate.core.Bytes;
import io.quorate.core.access.Caller;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.OutcomeCodec;
import io.quorate.core.command.TxnCodec;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.Usage;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The rows of transactions across groups, in META. Each key is {@code 'x'} followed by:
 *
 * <ul>
 *   <li>{@code 'n'}: the last number that this group has given to a transaction
 *   <li>{@code 't', id}: a transaction that it coordinates
 *   <li>{@code 't', id, 'd'}: the decision on it
 *   <li>{@code 'p', id}: its part of a transaction
 *   <li>{@code 'o', group}: the transactions of another coordinator that may be open
 *   <li>{@code 'c', group}: the checksum of the transactions that it shares with another group
 *   <li>{@code 'l', group}: what it knows of the transactions of a group that was lost
 * </ul>
 */
public final class TxnRows {

    public static final char LETTER = 'x';

    static final int LAST = 'n';
    static final int TRANSACTION = 't';
    static final int PART = 'p';
    static final int OPEN = 'o';
    static final int CHECKSUM = 'c';

    static final int TERMINATION = 'l';

    static final Bytes LAST_KEY = InitialState.LAST_TXN_KEY;

    private static final int PREPARED = 1;
    private static final int REFUSED = 2;
    private static final int FINISHED = 3;

    private TxnRows() {}

    private static RowWriter head(int kind) {
        return new RowWriter(24).unsignedByte(LETTER).unsignedByte(kind);
    }

    static Bytes key(int kind, GroupId group) {
        return head(kind).varint(group.value()).done();
    }

    static Bytes key(int kind, TxnId id) {
        return TxnCodec.write(head(kind), id).done();
    }

    static Bytes decisionKey(TxnId id) {
        return TxnCodec.write(head(TRANSACTION), id).unsignedByte('d').done();
    }

    static Bytes row(Consumer<RowWriter> content) {
        var to = new RowWriter(128);
        content.accept(to);
        return to.done();
    }

    static Bytes transaction(
            Command.MultiTxn txn, Caller caller, long rightsVersion, long client, long sequence) {
        var to = new RowWriter(256);
        TxnCodec.write(to, txn);
        return caller.write(to).varint(rightsVersion).varint(client).varint(sequence).done();
    }

    static Transaction transaction(TxnId id, Bytes row) {
        var from = new RowReader(row, "a transaction");
        return new Transaction(
                id,
                TxnCodec.multiTxn(from),
                Caller.read(from),
                from.varint(),
                from.varint(),
                from.varint(),
                row.size(),
                Optional.empty());
    }

    /** Encodes one group's share of a transaction, with its results only if it is finished. */
    static Bytes part(PartState part, List<Outcome> results) {
        var to = new RowWriter(128);
        switch (part) {
            case PartState.Prepared prepared -> {
                TxnCodec.write(to.unsignedByte(PREPARED), prepared.part());
                TxnCodec.write(to, prepared.writers());
                to.map(
                        prepared.reserved(),
                        (id, usage) -> to.varint(id).varint(usage.keys()).varint(usage.bytes()));
                to.varint(prepared.resultBytes());
            }
            case PartState.Refused(Outcome response) ->
                    OutcomeCodec.write(to.unsignedByte(REFUSED), response);
            case PartState.Finished(long revision) ->
                    to.unsignedByte(FINISHED)
                            .varint(revision)
                            .list(results, result -> OutcomeCodec.write(to, result));
        }
        return to.done();
    }

    static PartState part(RowReader from) {
        int kind = from.unsignedByte();
        return switch (kind) {
            case PREPARED ->
                    new PartState.Prepared(
                            TxnCodec.part(from),
                            TxnCodec.groups(from),
                            from.map(
                                    from::intVarint, () -> new Usage(from.varint(), from.varint())),
                            from.intVarint());
            case REFUSED -> new PartState.Refused(OutcomeCodec.read(from));
            case FINISHED -> new PartState.Finished(from.varint());
            default -> throw from.malformed("is of the unknown kind " + kind);
        };
    }

    /** Decodes the results from the row of a finished part (one group's share of a transaction). */
    static List<Outcome> results(Bytes row) {
        var from = new RowReader(row, "a part");
        part(from);
        return OutcomeCodec.readAll(from);
    }
}
