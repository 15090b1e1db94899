package io.quorate.cli.txn;

import io.quorate.cli.base.LeaseIdConverter;
import io.quorate.cli.kv.RangeOptions;
import io.quorate.cli.kv.RangeOptions.By;
import io.quorate.cli.kv.RangeOptions.Order;
import io.quorate.cli.txn.TxnTokenizer.Statement;
import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Compare.Field;
import io.quorate.client.Compare.Relation;
import io.quorate.client.Keys;
import io.quorate.client.MultiTxn;
import io.quorate.client.RangeQuery;
import io.quorate.client.Txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Parses the text of a transaction, which has the form {@code if COMPARES then OPERATIONS else
 * OPERATIONS}. New lines or semicolons separate statements. See {@code kvctl txn --help}.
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

    /** The words with which a compare can begin. */
    private static final List<String> TARGETS =
            List.of("value", "version", "create", "mod", "lease", "exists", "absent");

    private TxnParser() {}

    static Txn read(String text) throws SyntaxException {
        return txn(TxnTokenizer.statements(text));
    }

    /**
     * Parses a transaction across keyspaces, in which each keyspace's section begins with {@code in
     * KEYSPACE:}. Empty if the text has no such section.
     */
    static Optional<MultiTxn> readParts(String text) throws SyntaxException {
        List<Statement> statements = TxnTokenizer.statements(text);
        if (statements.stream().noneMatch(Statement::beginsPart)) return Optional.empty();
        Statement first = statements.getFirst();
        if (!first.beginsPart())
            throw first.error("begin every part with 'in KEYSPACE:', also the first");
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

    private static MultiTxn.Part part(Statement head, List<Statement> body) throws SyntaxException {
        String name = head.size() == 2 ? head.word(1) : "";
        if (name.length() < 2 || !name.endsWith(":"))
            throw head.error("begin a part with 'in KEYSPACE:'");
        Txn txn = txn(body);
        if (txn.equals(Txn.when())) throw head.error("the part 'in " + name + "' is empty");
        if (!txn.failure().isEmpty()) throw head.error("a transaction with parts has no 'else'");
        return new MultiTxn.Part(name.substring(0, name.length() - 1), txn);
    }

    private static Txn txn(List<Statement> statements) throws SyntaxException {
        List<Compare> compares = new ArrayList<>();
        List<Txn.Operation> success = new ArrayList<>();
        List<Txn.Operation> failure = new ArrayList<>();
        Section section = Section.THEN;
        Section last = Section.IF;
        for (Statement whole : statements) {
            String first = whole.word(0);
            boolean beginsSection = List.of("if", "then", "else").contains(first);
            if (beginsSection) section = Section.valueOf(first.toUpperCase(Locale.ROOT));
            if (section.compareTo(last) < 0) {
                throw whole.error("'" + first + "' comes too late: the order is if, then, else");
            }
            last = section;
            Statement statement = beginsSection ? whole.skip(1) : whole;
            if (statement.size() == 0) continue;
            switch (section) {
                case IF -> compares.add(compare(statement));
                case THEN -> success.add(operation(statement));
                case ELSE -> failure.add(operation(statement));
            }
        }
        return new Txn(compares, success, failure);
    }

    private static Compare compare(Statement statement) throws SyntaxException {
        String target = oneOf(statement, 0, TARGETS);
        boolean isOfExistence = target.equals("exists") || target.equals("absent");
        int words = isOfExistence ? 2 : 4;
        String form = target + (isOfExistence ? "(KEY)" : "(KEY) = OPERAND");
        if (statement.size() < words) throw statement.error("write the compare as " + form);
        if (statement.size() > words) throw unexpected(statement, words, form);
        Bytes key = statement.bytes(1);
        if (target.equals("exists")) return Compare.exists(key);
        if (target.equals("absent")) return Compare.absent(key);
        Relation relation = relation(statement, form);
        if (target.equals("value"))
            return Compare.value(Keys.of(key), relation, statement.bytes(3));
        Field field =
                switch (target) {
                    case "version" -> Field.VERSION;
                    case "create" -> Field.CREATE_REVISION;
                    case "mod" -> Field.MOD_REVISION;
                    default -> Field.LEASE;
                };
        ToLongFunction<String> parser =
                field == Field.LEASE ? LeaseIdConverter::parse : Long::parseLong;
        return Compare.number(Keys.of(key), field, relation, number(statement, 3, parser));
    }

    private static Relation relation(Statement compare, String form) throws SyntaxException {
        String sign = compare.word(2);
        return switch (sign) {
            case "=" -> Relation.EQUAL;
            case "!=" -> Relation.NOT_EQUAL;
            case "<" -> Relation.LESS;
            case ">" -> Relation.GREATER;
            default ->
                    throw compare.error(
                            "'" + sign + "' is not one of = != < >: write the compare as " + form);
        };
    }

    private static Txn.Operation operation(Statement statement) throws SyntaxException {
        return switch (oneOf(statement, 0, List.of("put", "get", "delete", "range"))) {
            case "put" -> put(statement);
            case "get" -> Txn.read(key(statement));
            case "delete" -> Txn.delete(statement.size() == 2 ? key(statement) : keys(statement));
            default -> Txn.read(range(statement));
        };
    }

    private static Txn.Operation put(Statement statement) throws SyntaxException {
        boolean isLeased = statement.size() >= 5 && statement.word(1).equals("--lease");
        requireWords(statement, isLeased ? 5 : 3);
        int key = isLeased ? 3 : 1;
        long lease = isLeased ? number(statement, 2, LeaseIdConverter::parse) : 0;
        return Txn.put(statement.bytes(key), statement.bytes(key + 1), lease);
    }

    private static Keys key(Statement statement) throws SyntaxException {
        requireWords(statement, 2);
        return Keys.of(statement.bytes(1));
    }

    private static Keys keys(Statement statement) throws SyntaxException {
        requireWords(statement, 3);
        if (statement.word(1).equals("--prefix")) return Keys.prefix(statement.bytes(2));
        return Keys.between(statement.bytes(1), statement.bytes(2));
    }

    /** Parses {@code range [OPTIONS] START END} or {@code range [OPTIONS] --prefix PREFIX}. */
    private static RangeQuery range(Statement statement) throws SyntaxException {
        long limit = 0;
        By by = By.key;
        Order order = Order.asc;
        Statement rest = statement.skip(1);
        // Each option takes two words. Stop before the last two words, which are the range.
        for (; rest.size() >= 4; rest = rest.skip(2)) {
            String option = rest.word(0);
            if (option.equals("--limit")) limit = number(rest, 1, Long::parseLong);
            else if (option.equals("--sort-by")) by = oneOf(rest, 1, List.of(By.values()));
            else if (option.equals("--order")) order = oneOf(rest, 1, List.of(Order.values()));
            else break;
        }
        if (rest.size() != 2)
            throw rest.error("'range' takes 2 words after its options, not " + rest.size());
        RangeQuery whole =
                rest.word(0).equals("--prefix")
                        ? RangeQuery.prefix(rest.bytes(1))
                        : RangeQuery.between(rest.bytes(0), rest.bytes(1));
        return RangeOptions.sorted(whole.limitedTo(limit), by, order);
    }

    /** Parses the statement's word at index {@code at} as the name of one of the choices. */
    private static <T> T oneOf(Statement statement, int at, List<T> choices)
            throws SyntaxException {
        String word = statement.word(at);
        List<String> names = choices.stream().map(Object::toString).toList();
        if (names.contains(word)) return choices.get(names.indexOf(word));
        throw statement.error("'" + word + "' is not one of " + String.join(", ", names));
    }

    private static long number(Statement statement, int at, ToLongFunction<String> parser)
            throws SyntaxException {
        String word = statement.word(at);
        try {
            long number = parser.applyAsLong(word);
            if (number >= 0) return number;
        } catch (NumberFormatException none) {
            throw statement.error("'" + word + "' is not a number");
        }
        throw statement.error("'" + word + "' is negative");
    }

    private static void requireWords(Statement statement, int count) throws SyntaxException {
        String verb = statement.word(0);
        if (statement.size() > count) {
            throw unexpected(statement, count, verb + (verb.equals("put") ? " KEY VALUE" : " KEY"));
        }
        if (statement.size() < count) {
            String takes = "'" + verb + "' takes " + (count - 1) + " words after it";
            throw statement.error(takes + ", not " + (statement.size() - 1));
        }
    }

    private static SyntaxException unexpected(Statement statement, int at, String form) {
        String what =
                "'" + statement.word(at) + "' was not expected after '" + statement.word(at - 1);
        return statement.error(
                what + "': quote words with spaces, and write several as " + form + "; " + form);
    }
}
