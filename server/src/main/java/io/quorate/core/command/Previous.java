package io.quorate.core.command;

/** Whether a change returns the version that it replaced. */
public enum Previous {
    /** It does not return the version. */
    LEFT_OUT,
    /** It returns the version. */
    WANTED
}
