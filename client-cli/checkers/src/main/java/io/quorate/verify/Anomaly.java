package io.quorate.verify;

import java.util.List;

/**
 * A behavior that a correct store never shows.
 *
 * @param name the name of this kind of anomaly
 * @param explanation why it is an anomaly, as human-readable lines
 * @param operations the operations that together show it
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
