package io.quorate.core.command;

import io.quorate.core.Bytes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Validates a transaction before it is proposed. Besides size limits there is one rule: if two
 * operations can both run, and one puts a key, the other must not put or delete that key. The
 * result would depend on their order, which clients cannot see within one revision.
 */
final class TxnLimits {

    private int total;

    private TxnLimits() {}

    /** Why a transaction must not be proposed, in words for the caller; empty if it may be. */
    static Optional<String> whyInvalid(Command.Txn txn) {
        return new TxnLimits().whyInvalidWhole(txn).or(() -> whyTooLong(txn));
    }

    /** Validates a transaction across groups. Its parts share the limits of one transaction. */
    static Optional<String> whyInvalid(Command.MultiTxn txn) {
        int groups = txn.parts().size();
        if (groups < 1 || groups > Limits.TXN_GROUPS_MAX) {
            return Optional.of(
                    "a transaction has parts in 1 to "
                            + Limits.TXN_GROUPS_MAX
                            + " groups, not in "
                            + groups);
        }
        var limits = new TxnLimits();
        for (TxnPart part : txn.parts()) {
            Optional<String> error =
                    whyNoPart(part.txn()).or(() -> limits.whyInvalidWhole(part.txn()));
            if (error.isPresent()) return error;
        }
        return whyTooLong(txn);
    }

    /**
     * Why a transaction cannot be one group's part of a two-phase commit; empty if it can. Puts
     * with leases are banned: a group that has voted yes must stay able to commit, but a lease
     * could expire after the vote.
     */
    private static Optional<String> whyNoPart(Command.Txn txn) {
        if (!txn.failure().isEmpty())
            return Optional.of("a transaction across keyspaces has no else branch");
        for (Operation operation : txn.success()) {
            if (operation instanceof Command.Txn)
                return Optional.of("a transaction across keyspaces has no nested transaction");
            if (operation instanceof Command.Put put && (put.lease() != 0 || put.ttlNanos() != 0))
                return Optional.of(
                        "a transaction across keyspaces puts no key"
                                + " with a lease or a time to live");
        }
        return Optional.empty();
    }

    private Optional<String> whyInvalidWhole(Command.Txn txn) {
        Optional<String> error = whyInvalid(txn, 1);
        if (error.isPresent()) return error;
        Optional<Bytes> duplicate = new ChangedKeys().findDuplicate(txn);
        return duplicate.map(key -> "the transaction changes a key twice: " + printable(key));
    }

    private static Optional<String> whyTooLong(Command txn) {
        int bytes = CommandCodec.encode(txn).size();
        return Limits.whyTooLong("the transaction", bytes, "bytes", Limits.CHANGE_BYTES_MAX);
    }

    /** Formats a key for an error message: as text if it is printable, else in hexadecimal. */
    private static String printable(Bytes key) {
        String text = new String(key.toArray(), StandardCharsets.UTF_8);
        if (!text.matches("[^\\p{C}\\p{Zl}\\p{Zp}\\x{FFFD}]+")) return key.toString();
        return "'" + text.replaceFirst("^(.{64}).+", "$1...") + "'";
    }

    private Optional<String> whyInvalid(Command.Txn txn, int depth) {
        if (depth > Limits.TXN_DEPTH_MAX) {
            return Optional.of(
                    "transactions are nested more than " + Limits.TXN_DEPTH_MAX + " deep");
        }
        Optional<String> error =
                tooLong("conditions", txn.compares())
                        .or(() -> tooLong("operations", txn.success()))
                        .or(() -> tooLong("operations", txn.failure()));
        if (error.isPresent()) return error;
        for (Compare compare : txn.compares()) {
            error = whyInvalid(compare);
            if (error.isPresent()) return error;
        }
        return whyInvalid(txn.success(), depth).or(() -> whyInvalid(txn.failure(), depth));
    }

    private Optional<String> tooLong(String what, List<?> list) {
        total += list.size();
        Optional<String> error =
                Limits.whyTooLong("a list", list.size(), what, Limits.TXN_LIST_MAX);
        if (error.isPresent() || total <= Limits.TXN_TOTAL_MAX) return error;
        return Optional.of(
                "the transaction has more than "
                        + Limits.TXN_TOTAL_MAX
                        + " conditions and operations in all");
    }

    private static Optional<String> whyInvalid(Compare compare) {
        Optional<String> badKeys = Limits.whyInvalid(compare.keys());
        if (badKeys.isPresent()) return badKeys;
        return switch (compare.test()) {
            case Compare.Test.Value value -> Limits.whyInvalidValue(value.operand());
            case Compare.Test.Number number ->
                    number.operand() < 0
                            ? Optional.of("a condition compares with a number over 2^63")
                            : Optional.empty();
        };
    }

    private Optional<String> whyInvalid(List<Operation> operations, int depth) {
        for (Operation operation : operations) {
            Optional<String> error =
                    switch (operation) {
                        case Command.Txn nested -> whyInvalid(nested, depth + 1);
                        case Command command -> Limits.whyInvalid(command);
                        case Query query -> whyInvalid(query);
                    };
            if (error.isPresent()) return error;
        }
        return Optional.empty();
    }

    private static Optional<String> whyInvalid(Query query) {
        if (query.limit() < 1) return Optional.of("the limit of a read is less than 1");
        return Limits.whyInvalid(query.keys());
    }

    /** The keys that any branch of a transaction changes, used to detect duplicate writes. */
    static final class ChangedKeys {

        private final Set<Keys.One> put = new LinkedHashSet<>();
        private final Set<Keys.One> deleted = new LinkedHashSet<>();
        private final List<Keys.Range> deletedRanges = new ArrayList<>();

        /**
         * Adds the keys that a transaction changes to this set. Returns a key that would be changed
         * twice in one execution, if there is one.
         */
        Optional<Bytes> findDuplicate(Command.Txn txn) {
            var success = new ChangedKeys();
            Optional<Bytes> found = success.findDuplicate(txn.success());
            if (found.isPresent()) return found;
            var failure = new ChangedKeys();
            found = failure.findDuplicate(txn.failure());
            if (found.isPresent()) return found;
            found = findConflict(success).or(() -> findConflict(failure));
            addAll(success);
            addAll(failure);
            return found;
        }

        private Optional<Bytes> findDuplicate(List<Operation> operations) {
            for (Operation operation : operations) {
                Optional<Bytes> found =
                        switch (operation) {
                            case Command.Txn nested -> findDuplicate(nested);
                            case Command.Put put -> addPut(new Keys.One(put.keyspace(), put.key()));
                            case Command.Delete delete -> addDelete(delete.keys());
                            case Query _ -> Optional.empty();
                        };
                if (found.isPresent()) return found;
            }
            return Optional.empty();
        }

        private Optional<Bytes> addPut(Keys.One key) {
            return deletes(key) || !put.add(key) ? Optional.of(key.key()) : Optional.empty();
        }

        private Optional<Bytes> addDelete(Keys keys) {
            var changed = new ChangedKeys();
            switch (keys) {
                case Keys.One one -> changed.deleted.add(one);
                case Keys.Range range -> changed.deletedRanges.add(range);
            }
            addAll(changed);
            return findConflict(changed);
        }

        private void addAll(ChangedKeys others) {
            put.addAll(others.put);
            deleted.addAll(others.deleted);
            deletedRanges.addAll(others.deletedRanges);
        }

        /** Finds a key that is put in one of the two sets, and put or deleted in the other. */
        private Optional<Bytes> findConflict(ChangedKeys others) {
            for (Keys.One key : others.put) {
                if (put.contains(key) || deletes(key)) return Optional.of(key.key());
            }
            for (Keys.One key : put) {
                if (others.deletes(key)) return Optional.of(key.key());
            }
            return Optional.empty();
        }

        private boolean deletes(Keys.One key) {
            if (deleted.contains(key)) return true;
            for (Keys.Range range : deletedRanges) {
                if (range.keyspace() == key.keyspace() && range.contains(key.key())) return true;
            }
            return false;
        }
    }
}
