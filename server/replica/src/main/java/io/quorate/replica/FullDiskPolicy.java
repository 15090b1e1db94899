package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Decision;
import io.quorate.core.command.DigestVerdict;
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
 * Decides which commands a leader with a full disk still accepts: those that free space, those that
 * add members or move replicas, and their prerequisites. These commands use the node's reserved
 * disk space. A delete needs space at first, because it copies the old values into the MVCC
 * history. So when the reserve runs low, deletes are refused, to leave space for a compaction. An
 * instance lasts one event loop iteration.
 */
final class FullDiskPolicy {

    /** The free space that a compaction needs: enough for a few rows and a flush. */
    private static final long COMPACTION_BYTES_MIN = 1 << 20;

    /** The most deletes in flight on a full disk. Each may add 2 MiB to the key history. */
    static final int DELETES_IN_FLIGHT_MAX = 8;

    /** The overhead of a history row, in addition to its key and value. */
    private static final int HISTORY_ROW_BYTES = 32;

    private enum Need {
        /** The command needs next to no space: it frees space, or leads to a step that does. */
        NOTHING,
        /** The command needs space for one row: a client or lease renewal, or an account change. */
        ROW,
        /** The command deletes keys, and needs space to record those deletes in the history. */
        HISTORY,
        /** The command needs free space and frees none, so it is refused while the disk is full. */
        FREE_SPACE
    }

    private final KeyValueMachine state;
    private long freeBytes = -1;

    FullDiskPolicy(KeyValueMachine state) {
        this.state = state;
    }

    /**
     * Why a command is refused while the disk is full; empty if it is accepted. {@code inFlight}
     * counts the proposed but unapplied writes, except keep-alives.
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
     * Refuses a bulk delete that may not fit on the disk, even if the disk is not full yet. Such a
     * delete may copy its whole keyspace into the MVCC history before any compaction can run.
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

    /** Whether the reserve has room for a membership change, which may bring a disk with space. */
    static boolean allowsMembershipChange(KeyValueMachine state) {
        return state.freeBytes() >= COMPACTION_BYTES_MIN;
    }

    /** Whether a command writes one row and adds no history, as a lease keep-alive does. */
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
            // The deletion of a keyspace waits for its last revision to be recorded.
            case Command.RecordRevision _ -> Need.NOTHING;
            // The recovery of a ring begins a history, and a backup needs that history's id.
            case Command.BeginHistory _, Command.SetHistoryId _ -> Need.NOTHING;
            // A hold on history keeps a compaction from freeing space, so it must be able to end.
            case Command.HoldHistory hold -> hold.isRelease() ? Need.NOTHING : Need.FREE_SPACE;
            // A replica that moves away frees its space. Its target first needs a zone and a site.
            case Command.ChangePlacement _,
                    Command.AlterRing _,
                    Command.ChangeRing _,
                    Command.SetZones _,
                    Command.SetSites _,
                    Command.RaiseVersion _ ->
                    Need.NOTHING;
            // A diverged group takes no deletes, so it must be able to end the divergence.
            case Command.KeepState _ -> Need.NOTHING;
            case Command.CompareDigests _ ->
                    state.digestVerdict() instanceof DigestVerdict.Consistent
                            ? Need.FREE_SPACE
                            : Need.ROW;
            // These commands delete the keys of expired leases, and recording those deletes takes
            // space. But the same commands also free space, by purging the rows of deleted
            // keyspaces. So they are allowed on a full disk while a purge is pending.
            case Command.Clock _, Command.ExpireLeases _ ->
                    state.keyspaces().hasDeleted()
                                    || state.keptRevision() < state.compactedRevision()
                            ? Need.NOTHING
                            : Need.HISTORY;
            case Command.RegisterClient _,
                    Command.KeepAliveClient _,
                    Command.UnregisterClient _,
                    Command.KeepAliveLease _,
                    Command.LeaseTimeToLive _ ->
                    Need.ROW;
            // Allow permission updates on a full disk: later commands are checked against them.
            case Command.SetRights _ -> Need.NOTHING;
            // The leader takes a command that frees space only with a token whose key it knows.
            case Command.ChangeAccounts(AccountChange.AddSigningKey _) -> Need.NOTHING;
            case Command.ChangeAccounts _ -> Need.ROW;
            // Let a prepared transaction finish, or its locks would block deletes that free space.
            case Command.Decide decide ->
                    decide.decision() instanceof Decision.Commit ? Need.HISTORY : Need.NOTHING;
            case Command.Finish _ -> Need.HISTORY;
            case Command.Close _, Command.Release _, Command.Terminate _ -> Need.NOTHING;
            case Command.By by -> need(by.command());
            case Command.RevokeLease _ -> Need.HISTORY;
            case Command.Once once -> need(CommandCodec.decodeWrite(once.change()));
            case Command.Fenced fenced -> need(fenced.change());
            case Command.Change change -> putsNothing(change) ? Need.HISTORY : Need.FREE_SPACE;
            case Command _ -> Need.FREE_SPACE;
        };
    }

    /**
     * Whether a command is a transaction. On a full disk only one may be in flight, because it can
     * add as much to the key history as {@link #DELETES_IN_FLIGHT_MAX} deletes.
     */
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
