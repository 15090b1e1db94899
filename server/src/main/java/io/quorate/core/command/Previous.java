package io.quorate.core.command;

/** Whether the response to a put or delete includes the version that it replaced. */
public enum Previous {
    LEFT_OUT,
    WANTED
}
