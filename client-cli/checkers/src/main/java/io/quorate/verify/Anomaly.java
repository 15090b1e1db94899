package io.quorate.verify;

import java.util.List;

/**
 * Something that a correct store never shows.
 *
 * @param name the name of this kind of anomaly
 * @param explanation why it is one, in lines for people
 * @param operations the operations that show it together
 */
public record Anomaly(String name, String explanation, List<Operation> operations) {

    /** Copies the list. */
    public Anomaly {
        operations = List.copyOf(operations);
    }

    /** The explanation, then the operations, one a line. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(name).append(": ").append(explanation);
        for (Operation operation : operations) text.append("\n    ").append(operation);
        return text.toString();
    }
}
