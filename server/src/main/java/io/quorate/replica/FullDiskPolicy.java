package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Decision;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Query;
import io.quorate.core.command.Usage;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.Store;
import io.quorate.replica.api.Failure;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which commands a leader still accepts in one turn when its disk is full: those that free
 * space, and those that they need. They use the space that the node has kept in reserve. A delete
 * first copies its values into the history, so deletes stop while a compaction still has enough
 * space.
 */
final class FullDiskPolicy {

    /** A compaction needs only a few rows, and a flush. */
    private static final long COMPACTION_BYTES_MIN = 1 << 20;

    /** Each delete may copy 2 MiB, which the free space does not show until it is applied. */
    static final int DELETES_IN_FLIGHT_MAX = 8;

    /** What a row of the history takes beside its key and value. */
    private static final int HISTORY_ROW_BYTES = 32;

    private enum Need {
        /** It frees space at no cost, or such commands need it. */
        NOTHING,
        /** A row, to keep a client or a lease, or to change rights. */
        ROW,
        /** Space for the history of what it deletes. */
        HISTORY,
        /** It frees nothing. */
        FREE_SPACE
    }

    private final KeyValueMachine state;
    private long freeBytes = -1;

    FullDiskPolicy(KeyValueMachine state) {
        this.state = state;
    }

    /**
     * @param inFlight the number of writes that are proposed and not applied, without renewals
     */
    Optional<Failure> whyNot(Bytes command, int inFlight) {
        Command decoded = CommandCodec.decode(command);
        Need need = need(decoded);
        boolean fits =
                switch (need) {
                    case NOTHING -> freeBytes() >= COMPACTION_BYTES_MIN;
                    case ROW, HISTORY -> freeBytes() >= Store.DELETES_FREE_BYTES_MIN;
                    case FREE_SPACE -> false;
                };
        if (!fits) return Optional.of(new Failure.NoSpace());
        int inFlightMax = isTxn(decoded) ? 1 : DELETES_IN_FLIGHT_MAX;
        boolean isTooMany = need == Need.HISTORY && inFlight >= inFlightMax;
        return isTooMany ? Optional.of(new Failure.Overloaded("store")) : Optional.empty();
    }

    /**
     * A bulk delete may copy its whole keyspace into the history, and no compaction can overtake
     * it. So it needs that space beforehand, whether the disk is full or not.
     */
    static Optional<Failure> whyNoBulkDelete(KeyValueMachine state, Bytes command) {
        if (!CommandCodec.isBulkDelete(command)
                || !(CommandCodec.decode(command).withoutUser()
                        instanceof Command.BulkDelete delete)) return Optional.empty();
        Usage usage =
                state.keyspaces()
                        .live(delete.keys().keyspace())
                        .map(Keyspace::usage)
                        .orElse(Usage.NONE);
        long needed = 2 * (usage.bytes() + usage.keys() * HISTORY_ROW_BYTES);
        return state.freeBytes() - needed < Store.DELETES_FREE_BYTES_MIN
                ? Optional.of(new Failure.NoSpace())
                : Optional.empty();
    }

    /** Whether a command only keeps a client or a lease. It copies nothing into the history. */
    boolean isRenewal(Bytes command) {
        return need(CommandCodec.decode(command)) == Need.ROW;
    }

    private long freeBytes() {
        if (freeBytes < 0) freeBytes = state.freeBytes();
        return freeBytes;
    }

    private Need need(Command command) {
        return switch (command) {
            case Command.Compact _, Command.CompactOlder _, Command.DeleteKeyspace _ ->
                    Need.NOTHING;
            // These end leases, and remove the rows of deleted keyspaces, which leave no history.
            case Command.Clock _, Command.ExpireLeases _ ->
                    state.keyspaces().hasDeleted() ? Need.NOTHING : Need.HISTORY;
            case Command.RegisterClient _,
                    Command.KeepAliveClient _,
                    Command.UnregisterClient _,
                    Command.KeepAliveLease _,
                    Command.LeaseTimeToLive _ ->
                    Need.ROW;
            // No command may overtake the copy of the rights that has to judge it.
            case Command.SetRights _ -> Need.NOTHING;
            case Command.ChangeAccounts _ -> Need.ROW;
            // What was voted for has to end, or its keys would stay locked against deletes too.
            case Command.Decide decide ->
                    decide.decision() instanceof Decision.Commit ? Need.HISTORY : Need.NOTHING;
            case Command.Finish _ -> Need.HISTORY;
            case Command.Close _, Command.Release _ -> Need.NOTHING;
            case Command.By by -> need(by.command());
            case Command.RevokeLease _ -> Need.HISTORY;
            case Command.Once once -> need(CommandCodec.decodeWrite(once.change()));
            case Command.Fenced fenced -> need(fenced.change());
            case Command.Change change -> putsNothing(change) ? Need.HISTORY : Need.FREE_SPACE;
            case Command _ -> Need.FREE_SPACE;
        };
    }

    /** A transaction may copy as much as all other deletes in flight. */
    private static boolean isTxn(Command command) {
        return switch (command.withoutUser()) {
            case Command.Once once -> isTxn(CommandCodec.decodeWrite(once.change()));
            case Command.Fenced fenced -> isTxn(fenced.change());
            case Command other -> other instanceof Command.Txn;
        };
    }

    private static boolean putsNothing(Operation operation) {
        return switch (operation) {
            case Command.Put _ -> false;
            case Command.Delete _, Query _ -> true;
            case Command.Txn txn ->
                    Stream.concat(txn.success().stream(), txn.failure().stream())
                            .allMatch(FullDiskPolicy::putsNothing);
        };
    }
}
