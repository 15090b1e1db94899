package io.quorate.verify;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * A history as text. The first line names the format, and each other line is one event, in order.
 * An operation without an end has an unknown outcome, so a file that was cut short is still a
 * history, up to its last whole line.
 *
 * <pre>
 * quorate-history 1
 * i 0 3 0 0 1200 put k1 v17        operation 0, client 3, session, sequence, nanoseconds
 * e 0 1900 ok 88 stored            operation 0, nanoseconds, outcome, revision, response
 * i 1 4 0 0 2000 get k1 linearizable
 * e 1 2100 unknown
 * </pre>
 *
 * One space separates tokens. Inside a token, a space, a percent sign or a control character is
 * written as a percent sign and two hexadecimal digits. {@code %_} is the empty token.
 */
public final class HistoryText {

    private static final String FORMAT = "quorate-history 1";

    private record Line(long event, String text) {}

    private HistoryText() {}

    /** Writes a history. Throws {@code UncheckedIOException} if the target fails. */
    public static void write(History history, Appendable target) {
        try {
            target.append(FORMAT).append('\n');
            var ends = new PriorityQueue<Line>(Comparator.comparingLong(Line::event));
            for (Operation operation : history.operations()) {
                while (!ends.isEmpty() && ends.peek().event() < operation.invoked()) {
                    target.append(ends.remove().text());
                }
                target.append(begin(operation));
                if (operation.endedNanos() == Operation.NEVER) continue;
                // An operation with an unknown outcome has no completion event to sort by, so its
                // end line is written right after its start line.
                long event = operation.isUnknown() ? operation.invoked() : operation.completed();
                ends.add(new Line(event, end(operation)));
            }
            while (!ends.isEmpty()) target.append(ends.remove().text());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String begin(Operation operation) {
        var line = new Tokens.Writer();
        line.word("i").number(operation.id()).number(operation.client());
        line.number(operation.session()).number(operation.sequence());
        line.number(operation.invokedNanos());
        OperationText.write(operation.invocation(), line);
        return line.line();
    }

    private static String end(Operation operation) {
        var line = new Tokens.Writer();
        line.word("e").number(operation.id()).number(operation.endedNanos());
        switch (operation.outcome()) {
            case Outcome.Ok ok ->
                    OperationText.write(ok.response(), line.word("ok").number(ok.revision()));
            case Outcome.Fail fail -> line.word("fail");
            case Outcome.Unknown unknown -> line.word("unknown");
        }
        return line.line();
    }

    /**
     * Reads a history. If the last line may be truncated, wrap the source in {@link WholeLines}.
     *
     * @throws IllegalArgumentException if the text is not a history; the message names the line
     * @throws UncheckedIOException if the source fails
     */
    public static History read(BufferedReader source) {
        int number = 1;
        try {
            if (!FORMAT.equals(source.readLine())) {
                throw new IllegalArgumentException("it does not begin with " + FORMAT);
            }
            var parser = new Parser();
            for (String line = source.readLine(); line != null; line = source.readLine()) {
                number++;
                parser.line(new Tokens.Reader(line));
            }
            return new History(parser.operations);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
        }
    }

    /** Collects the parsed operations. Until an operation's end line, its outcome is unknown. */
    private static final class Parser {

        private final List<Operation> operations = new ArrayList<>();
        private final Map<Integer, Integer> open = new TreeMap<>();
        private long event;

        void line(Tokens.Reader line) {
            String kind = line.word();
            switch (kind) {
                case "i" -> begin(line);
                case "e" -> end(line);
                default -> throw new IllegalArgumentException("no event is called " + kind);
            }
            line.expectEnd();
        }

        private void begin(Tokens.Reader line) {
            int id = line.integer();
            if (open.put(id, operations.size()) != null) {
                throw new IllegalArgumentException("operation " + id + " lasts already");
            }
            int client = line.integer();
            long session = line.number();
            long sequence = line.number();
            long nanos = line.number();
            Invocation invocation = OperationText.invocation(line);
            operations.add(
                    Operation.begun(id, client, session, sequence, invocation, event++, nanos));
        }

        private void end(Tokens.Reader line) {
            int id = line.integer();
            Integer place = open.remove(id);
            if (place == null)
                throw new IllegalArgumentException("operation " + id + " is not open");
            long nanos = line.number();
            operations.set(place, operations.get(place).ended(event++, nanos, outcome(line)));
        }

        private static Outcome outcome(Tokens.Reader line) {
            String word = line.word();
            return switch (word) {
                case "ok" -> {
                    long revision = line.number();
                    yield new Outcome.Ok(OperationText.response(line), revision);
                }
                case "fail" -> new Outcome.Fail();
                case "unknown" -> new Outcome.Unknown();
                default -> throw new IllegalArgumentException("no outcome is called " + word);
            };
        }
    }
}
