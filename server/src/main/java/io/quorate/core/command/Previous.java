package io.quorate.core.command;

/** Whether a change returns the version that it replaced. */
public enum Previous {
    /** The response omits the previous version. */
    LEFT_OUT,
    /** The response includes the previous version. */
    WANTED
}
