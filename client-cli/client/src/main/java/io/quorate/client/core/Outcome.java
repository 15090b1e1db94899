package io.quorate.client.core;

/** Whether an operation that ended in an error took effect: no, yes, or unknown. */
public enum Outcome {
    /** The operation did not take effect and never will: it may be sent again. */
    NOT_DONE,
    /** The operation took effect, although its response is an error. */
    DONE,
    /** The operation may have taken effect, or may still take effect. */
    UNKNOWN
}
