package io.quorate.cli.txn;

import io.quorate.cli.kv.RangeOptions;
import io.quorate.client.Bytes;
import io.quorate.client.RangeQuery;

import java.util.List;
import java.util.stream.Stream;

/**
 * Parses a range in a transaction's text: {@code range}, the options of {@code kvctl range}, and
 * then its bounds or {@code --prefix} and a prefix.
 */
final class TxnRangeParser {

    private final TxnTokenizer.Statement statement;
    private int at;
    private long limit;
    private RangeOptions.By by = RangeOptions.By.key;
    private RangeOptions.Order order = RangeOptions.Order.asc;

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
        return RangeOptions.sorted(whole.limitedTo(limit), by, order);
    }

    /**
     * Reads an option and its value, and returns whether there was one. The last two words of the
     * statement are never an option: they are the range's bounds.
     */
    private boolean takesOption() throws TxnParser.SyntaxException {
        if (statement.size() - at < 4) return false;
        switch (statement.word(at)) {
            case "--limit" -> limit = TxnParser.number(statement, at + 1);
            case "--sort-by" -> by = oneOf(RangeOptions.By.values());
            case "--order" -> order = oneOf(RangeOptions.Order.values());
            default -> {
                return false;
            }
        }
        at += 2;
        return true;
    }

    /** The enum constant that the current option's value names. */
    private <E extends Enum<E>> E oneOf(E[] choices) throws TxnParser.SyntaxException {
        String word = statement.word(at + 1);
        List<String> names = Stream.of(choices).map(Enum::name).toList();
        if (names.contains(word)) return choices[names.indexOf(word)];
        throw TxnParser.syntaxError(
                statement, "'" + word + "' is not one of " + String.join(", ", names));
    }
}
