package io.quorate.cli.txn;

import io.quorate.cli.base.LeaseIdConverter;
import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Compare.Field;
import io.quorate.client.Compare.Relation;
import io.quorate.client.Keys;
import io.quorate.client.MultiTxn;
import io.quorate.client.Txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Parses the text form of a transaction: {@code if} and its compares, then {@code then} and {@code
 * else} with their operations. Statements are separated by new lines or semicolons. {@code kvctl
 * txn --help} shows the syntax.
 */
final class TxnParser {

    /** A syntax error, with its line. */
    static final class SyntaxException extends Exception {
        private static final long serialVersionUID = 1;

        SyntaxException(int line, String why) {
            super("line " + line + ": " + why);
        }
    }

    private enum Section {
        IF,
        THEN,
        ELSE
    }

    /** What can be compared. */
    private static final List<String> TARGETS =
            List.of("value", "version", "create", "mod", "lease", "exists", "absent");

    private final List<Compare> compares = new ArrayList<>();
    private final List<Txn.Operation> success = new ArrayList<>();
    private final List<Txn.Operation> failure = new ArrayList<>();

    private TxnParser() {}

    static Txn read(String text) throws SyntaxException {
        return new TxnParser().txn(TxnTokenizer.statements(text));
    }

    /**
     * Parses a transaction across keyspaces, in which each keyspace's section begins with {@code in
     * KEYSPACE:}. Empty if the text has no such section.
     */
    static Optional<MultiTxn> readParts(String text) throws SyntaxException {
        List<TxnTokenizer.Statement> statements = TxnTokenizer.statements(text);
        if (statements.stream().noneMatch(TxnTokenizer.Statement::beginsPart))
            return Optional.empty();
        if (!statements.getFirst().beginsPart())
            throw syntaxError(
                    statements.getFirst(), "begin every part with 'in KEYSPACE:', also the first");
        List<MultiTxn.Part> parts = new ArrayList<>();
        int from = 0;
        while (from < statements.size()) {
            int to = from + 1;
            while (to < statements.size() && !statements.get(to).beginsPart()) to++;
            parts.add(part(statements.get(from), statements.subList(from + 1, to)));
            from = to;
        }
        return Optional.of(new MultiTxn(parts));
    }

    private static MultiTxn.Part part(
            TxnTokenizer.Statement head, List<TxnTokenizer.Statement> body) throws SyntaxException {
        String name = head.size() == 2 ? head.word(1) : "";
        if (name.length() < 2 || !name.endsWith(":"))
            throw syntaxError(head, "begin a part with 'in KEYSPACE:'");
        Txn txn = new TxnParser().txn(body);
        if (txn.equals(Txn.when())) throw syntaxError(head, "the part 'in " + name + "' is empty");
        if (!txn.failure().isEmpty())
            throw syntaxError(head, "a transaction with parts has no 'else'");
        return new MultiTxn.Part(name.substring(0, name.length() - 1), txn);
    }

    private Txn txn(List<TxnTokenizer.Statement> statements) throws SyntaxException {
        Section section = Section.THEN;
        Section last = Section.IF;
        for (TxnTokenizer.Statement statement : statements) {
            int from = 0;
            String first = statement.word(0);
            if (first.equals("if") || first.equals("then") || first.equals("else")) {
                section = Section.valueOf(first.toUpperCase(Locale.ROOT));
                if (section.compareTo(last) < 0) {
                    throw syntaxError(
                            statement,
                            "'" + first + "' comes too late: the order is if, then, else");
                }
                from = 1;
            }
            last = section;
            if (from == statement.size()) continue;
            switch (section) {
                case IF -> compares.add(compare(statement, from));
                case THEN -> success.add(operation(statement, from));
                case ELSE -> failure.add(operation(statement, from));
            }
        }
        return new Txn(compares, success, failure);
    }

    private static Compare compare(TxnTokenizer.Statement statement, int from)
            throws SyntaxException {
        String target = statement.word(from);
        if (!TARGETS.contains(target)) {
            throw syntaxError(
                    statement, "'" + target + "' is not one of " + String.join(", ", TARGETS));
        }
        boolean isOfExistence = target.equals("exists") || target.equals("absent");
        int words = isOfExistence ? 2 : 4;
        String form = target + (isOfExistence ? "(KEY)" : "(KEY) = OPERAND");
        if (statement.size() - from < words) {
            throw syntaxError(statement, "write the compare as " + form);
        }
        if (statement.size() - from > words) {
            throw unexpected(statement, from + words, form + "; " + form);
        }
        Bytes key = statement.bytes(from + 1);
        switch (target) {
            case "exists" -> {
                return Compare.exists(key);
            }
            case "absent" -> {
                return Compare.absent(key);
            }
            default -> {}
        }
        Relation relation =
                switch (statement.word(from + 2)) {
                    case "=" -> Relation.EQUAL;
                    case "!=" -> Relation.NOT_EQUAL;
                    case "<" -> Relation.LESS;
                    case ">" -> Relation.GREATER;
                    default ->
                            throw syntaxError(
                                    statement,
                                    "'"
                                            + statement.word(from + 2)
                                            + "' is not one of = != < >: write the compare as "
                                            + form);
                };
        if (target.equals("value")) {
            return Compare.value(Keys.of(key), relation, statement.bytes(from + 3));
        }
        Field field =
                switch (target) {
                    case "version" -> Field.VERSION;
                    case "create" -> Field.CREATE_REVISION;
                    case "mod" -> Field.MOD_REVISION;
                    default -> Field.LEASE;
                };
        long operand =
                field == Field.LEASE ? lease(statement, from + 3) : number(statement, from + 3);
        return Compare.number(Keys.of(key), field, relation, operand);
    }

    static long number(TxnTokenizer.Statement statement, int at) throws SyntaxException {
        return number(statement, at, Long::parseLong);
    }

    private static long lease(TxnTokenizer.Statement statement, int at) throws SyntaxException {
        return number(statement, at, LeaseIdConverter::parse);
    }

    private static long number(
            TxnTokenizer.Statement statement, int at, ToLongFunction<String> parser)
            throws SyntaxException {
        String word = statement.word(at);
        try {
            long number = parser.applyAsLong(word);
            if (number >= 0) return number;
        } catch (NumberFormatException none) {
            throw syntaxError(statement, "'" + word + "' is not a number");
        }
        throw syntaxError(statement, "'" + word + "' is negative");
    }

    private static Txn.Operation operation(TxnTokenizer.Statement statement, int from)
            throws SyntaxException {
        String verb = statement.word(from);
        int words = statement.size() - from;
        boolean ofPrefix = words > 1 && statement.word(from + 1).equals("--prefix");
        return switch (verb) {
            case "put" -> {
                boolean leased = words >= 5 && statement.word(from + 1).equals("--lease");
                requireWords(statement, from, leased ? 5 : 3);
                int key = leased ? from + 3 : from + 1;
                long lease = leased ? lease(statement, from + 2) : 0;
                yield Txn.put(statement.bytes(key), statement.bytes(key + 1), lease);
            }
            case "get" -> {
                requireWords(statement, from, 2);
                yield Txn.read(Keys.of(statement.bytes(from + 1)));
            }
            case "delete" -> {
                if (words == 2) yield Txn.delete(Keys.of(statement.bytes(from + 1)));
                requireWords(statement, from, 3);
                yield Txn.delete(keys(statement, from, ofPrefix));
            }
            case "range" -> Txn.read(TxnRangeParser.read(statement, from));
            default ->
                    throw syntaxError(
                            statement, "'" + verb + "' is not one of put, get, delete, range");
        };
    }

    private static Keys keys(TxnTokenizer.Statement statement, int from, boolean ofPrefix) {
        return ofPrefix
                ? Keys.prefix(statement.bytes(from + 2))
                : Keys.between(statement.bytes(from + 1), statement.bytes(from + 2));
    }

    private static void requireWords(TxnTokenizer.Statement statement, int from, int count)
            throws SyntaxException {
        int found = statement.size() - from;
        if (found > count) {
            String verb = statement.word(from);
            String form = verb + (verb.equals("put") ? " KEY VALUE" : " KEY");
            throw unexpected(statement, from + count, form + "; " + form);
        }
        if (found < count) {
            throw syntaxError(
                    statement,
                    "'"
                            + statement.word(from)
                            + "' takes "
                            + (count - 1)
                            + " words after it, not "
                            + (found - 1));
        }
    }

    private static SyntaxException unexpected(
            TxnTokenizer.Statement statement, int at, String right) {
        return syntaxError(
                statement,
                "'"
                        + statement.word(at)
                        + "' was not expected after '"
                        + statement.word(at - 1)
                        + "': quote words with spaces, and write several as "
                        + right);
    }

    static SyntaxException syntaxError(TxnTokenizer.Statement statement, String why) {
        return new SyntaxException(statement.line(), why);
    }
}
