package io.quorate.core.access;

/** Why a change of users or roles was refused, with a message for the caller. */
public record AccountRefusal(Kind kind, String why) {

    public enum Kind {
        USERS_OFF,
        NOT_FOUND,
        EXISTS,
        /** The change violates a rule or a limit. */
        INVALID
    }

    public static final AccountRefusal USERS_ON =
            new AccountRefusal(Kind.EXISTS, "users are already on");

    public static final AccountRefusal USERS_OFF =
            new AccountRefusal(Kind.USERS_OFF, "users are off: see 'kvctl auth enable'");
}
