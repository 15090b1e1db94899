package io.quorate.verify;

import java.util.List;

/** The response of the store to an {@link Invocation} that succeeded. */
public sealed interface Response {

    /** The put, append or add was applied. */
    record Stored() implements Response {}

    /** The condition of a conditional put did not hold, so nothing was stored. */
    record NotStored() implements Response {}

    /** A key was found, with the revision of its last change; 0 if the store did not say. */
    record Found(String value, long modRevision) implements Response {}

    /** The key does not exist. */
    record Absent() implements Response {}

    /** A key was deleted. */
    record Deleted() implements Response {}

    /** A list's elements, oldest first; empty if nothing was ever appended to the list. */
    record Elements(List<String> elements) implements Response {

        /** Copies the list. */
        public Elements {
            elements = List.copyOf(elements);
        }
    }

    /** The value of a counter. In the response to an add, this is the value after the add. */
    record Sum(long sum) implements Response {}

    /** All pairs of a range, keys ascending. */
    record Pairs(List<Pair> pairs) implements Response {

        /** Copies the list. */
        public Pairs {
            pairs = List.copyOf(pairs);
        }
    }

    /** One reply for each step of a transaction. */
    record Each(List<Response> steps) implements Response {

        public Each {
            steps = List.copyOf(steps);
        }
    }

    /**
     * One key and its value in the result of a range read.
     *
     * @param modRevision the revision of the key's last change; 0 if the store did not say
     */
    record Pair(String key, String value, long modRevision) {}

    /** The response to each of {@link Invocation#steps}. */
    default List<Response> steps() {
        return List.of(this);
    }
}
