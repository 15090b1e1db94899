package io.quorate.core.command;

import static io.quorate.core.command.CommandCodec.head;

import io.quorate.core.access.Caller;
import io.quorate.core.engine.GroupId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.Optional;

/** Encodes the commands of cross-group transactions, and the parts that the groups store. */
public final class TxnCodec {

    static final int MULTI_TXN = 45;
    static final int PREPARE = 46;
    private static final int DECIDE = 47;
    static final int FINISH = 48;
    private static final int CLOSE = 49;
    static final int RELEASE = 50;
    static final int TERMINATE = 56;

    private TxnCodec() {}

    static void write(RowWriter to, Command.TxnStep step) {
        switch (step) {
            case Command.Prepare prepare -> {
                write(head(to, PREPARE), prepare.id());
                prepare.caller().write(to);
                write(to, prepare.part());
                write(to, prepare.writers());
            }
            case Command.Decide(TxnId id, Decision decision) ->
                    write(write(head(to, DECIDE), id), decision);
            case Command.Finish(TxnId id) -> write(head(to, FINISH), id);
            case Command.Close(TxnId id, Optional<Outcome> response) ->
                    write(head(to, CLOSE), id)
                            .optional(response, its -> OutcomeCodec.write(to, its));
            case Command.Release(GroupId coordinator, OpenTxns txns) ->
                    txns.write(head(to, RELEASE).varint(coordinator.value()));
            case Command.Terminate(GroupId coordinator, Termination known, boolean isFinal) ->
                    known.write(head(to, TERMINATE).varint(coordinator.value()).flag(isFinal));
        }
    }

    static Command read(RowReader from, int kind) {
        return switch (kind) {
            case MULTI_TXN -> multiTxn(from);
            case PREPARE ->
                    new Command.Prepare(id(from), Caller.read(from), part(from), groups(from));
            case DECIDE -> new Command.Decide(id(from), decision(from));
            case FINISH -> new Command.Finish(id(from));
            case CLOSE -> new Command.Close(id(from), from.optional(() -> OutcomeCodec.read(from)));
            case RELEASE -> new Command.Release(CommandCodec.group(from), OpenTxns.read(from));
            case TERMINATE -> {
                GroupId coordinator = CommandCodec.group(from);
                boolean isFinal = from.flag();
                yield new Command.Terminate(coordinator, Termination.read(from), isFinal);
            }
            default -> throw from.malformed("has the unknown kind " + kind);
        };
    }

    public static void write(RowWriter to, Command.MultiTxn txn) {
        to.list(txn.parts(), part -> write(to, part));
    }

    public static Command.MultiTxn multiTxn(RowReader from) {
        return new Command.MultiTxn(from.list(() -> part(from)));
    }

    public static void write(RowWriter to, TxnPart part) {
        OperationCodec.write(to.varint(part.group().value()), part.txn());
    }

    public static TxnPart part(RowReader from) {
        GroupId group = CommandCodec.group(from);
        if (OperationCodec.readWrite(from, from.unsignedByte()) instanceof Command.Txn txn)
            return new TxnPart(group, txn);
        throw from.malformed("has a part that is no transaction");
    }

    public static RowWriter write(RowWriter to, TxnId id) {
        return to.varint(id.coordinator().value()).varint(id.number());
    }

    public static TxnId id(RowReader from) {
        return new TxnId(CommandCodec.group(from), from.varint());
    }

    public static void write(RowWriter to, List<GroupId> groups) {
        to.list(groups, group -> to.varint(group.value()));
    }

    public static List<GroupId> groups(RowReader from) {
        return from.list(() -> CommandCodec.group(from));
    }

    public static void write(RowWriter to, Decision decision) {
        Optional<Outcome> response =
                decision instanceof Decision.Abort(Outcome its)
                        ? Optional.of(its)
                        : Optional.empty();
        to.optional(response, its -> OutcomeCodec.write(to, its));
    }

    public static Decision decision(RowReader from) {
        return from.<Decision>optional(() -> new Decision.Abort(OutcomeCodec.read(from)))
                .orElse(Decision.COMMIT);
    }
}
