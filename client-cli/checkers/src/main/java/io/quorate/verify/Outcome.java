package io.quorate.verify;

/** The outcome of an operation, as its client knows it. */
public sealed interface Outcome {

    /**
     * The operation succeeded.
     *
     * @param revision the revision that a write made or that another operation saw; 0 if the store
     *     did not say
     */
    record Ok(Response response, long revision) implements Outcome {}

    /** The operation had no effect and never will. No read may ever show it. */
    record Fail() implements Outcome {}

    /** The operation may have taken effect, may still do so, or may never do so. */
    record Unknown() implements Outcome {}
}
