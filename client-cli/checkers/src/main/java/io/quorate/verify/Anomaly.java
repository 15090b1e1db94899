package io.quorate.verify;

import java.util.List;

/**
 * A behavior that a correct store never shows. It has the name of the kind of anomaly, a
 * human-readable explanation, and the operations that together show the behavior.
 */
public record Anomaly(String name, String explanation, List<Operation> operations) {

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
