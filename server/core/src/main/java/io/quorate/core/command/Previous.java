package io.quorate.core.command;

/** Whether the response or event of a put or delete includes the version that it replaced. */
public enum Previous {
    LEFT_OUT,
    WANTED;

    public static Previous of(boolean isWanted) {
        return isWanted ? WANTED : LEFT_OUT;
    }
}
