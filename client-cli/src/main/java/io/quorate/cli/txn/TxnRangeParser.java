package io.quorate.cli.txn;

import io.quorate.client.Bytes;
import io.quorate.client.RangeQuery;
import io.quorate.client.RangeQuery.Direction;
import io.quorate.client.RangeQuery.SortBy;

/**
 * Parses a range in a transaction's text: {@code range}, the options of {@code kvctl range}, and
 * then its bounds or {@code --prefix} and a prefix.
 */
final class TxnRangeParser {

    private final TxnTokenizer.Statement statement;
    private int at;
    private long limit;
    private SortBy by = SortBy.KEY;
    private Direction direction = Direction.ASCENDING;

    private TxnRangeParser(TxnTokenizer.Statement statement, int at) {
        this.statement = statement;
        this.at = at;
    }

    /**
     * @param from the index of the word {@code range} in the statement
     */
    static RangeQuery read(TxnTokenizer.Statement statement, int from)
            throws TxnParser.SyntaxException {
        return new TxnRangeParser(statement, from + 1).query();
    }

    private RangeQuery query() throws TxnParser.SyntaxException {
        while (takesOption()) {}
        int words = statement.size() - at;
        if (words != 2) {
            throw TxnParser.syntaxError(
                    statement, "'range' takes 2 words after its options, not " + words);
        }
        Bytes last = statement.bytes(at + 1);
        boolean ofPrefix = statement.word(at).equals("--prefix");
        RangeQuery whole =
                ofPrefix ? RangeQuery.prefix(last) : RangeQuery.between(statement.bytes(at), last);
        return whole.limitedTo(limit).sortedBy(by, direction);
    }

    /** Reads an option and its value. The two words of the bounds must still follow. */
    private boolean takesOption() throws TxnParser.SyntaxException {
        if (statement.size() - at < 4) return false;
        switch (statement.word(at)) {
            case "--limit" -> limit = TxnParser.number(statement, at + 1);
            case "--sort-by" -> by = by(statement.word(at + 1));
            case "--order" -> direction = direction(statement.word(at + 1));
            default -> {
                return false;
            }
        }
        at += 2;
        return true;
    }

    private SortBy by(String word) throws TxnParser.SyntaxException {
        return switch (word) {
            case "key" -> SortBy.KEY;
            case "version" -> SortBy.VERSION;
            case "create" -> SortBy.CREATE_REVISION;
            case "mod" -> SortBy.MOD_REVISION;
            case "value" -> SortBy.VALUE;
            default ->
                    throw TxnParser.syntaxError(
                            statement,
                            "'" + word + "' is not one of key, version, create, mod, value");
        };
    }

    private Direction direction(String word) throws TxnParser.SyntaxException {
        return switch (word) {
            case "asc" -> Direction.ASCENDING;
            case "desc" -> Direction.DESCENDING;
            default ->
                    throw TxnParser.syntaxError(
                            statement, "'" + word + "' is not one of asc, desc");
        };
    }
}
