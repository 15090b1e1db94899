package io.quorate.core.command;

import java.util.Optional;

/**
 * Constants and name rules for keyspaces. Each keyspace has its own keys and limits. Keyspaces in
 * one group share a sequence of revisions, and a transaction may span several.
 */
public final class Keyspaces {

    /** The keyspace of requests that name none. It always exists. */
    public static final int DEFAULT = 1;

    public static final String DEFAULT_NAME = "default";

    /** The longest name, in characters, each of which is one byte. */
    public static final int NAME_MAX = 64;

    private Keyspaces() {}

    /**
     * Why a keyspace cannot have this name; empty if it can. Names have 1 to 64 characters of
     * {@code a} to {@code z}, {@code 0} to {@code 9}, {@code .}, {@code _} and {@code -}, and begin
     * with a letter or a digit. So no name needs quoting, and no two names look the same.
     */
    public static Optional<String> whyInvalidName(String name) {
        if (name.isEmpty()) return Optional.of("the keyspace's name is empty");
        if (name.length() > NAME_MAX)
            return Limits.whyTooLong("the keyspace's name", name.length(), "characters", NAME_MAX);
        for (int i = 0; i < name.length(); i++) {
            char at = name.charAt(i);
            boolean isValid = isLetterOrDigit(at) || i > 0 && (at == '.' || at == '_' || at == '-');
            if (!isValid) {
                return Optional.of(
                        "a keyspace's name consists of a-z, 0-9, '.', '_' and '-', and begins with"
                                + " a letter or a digit");
            }
        }
        return Optional.empty();
    }

    private static boolean isLetterOrDigit(char at) {
        return at >= 'a' && at <= 'z' || at >= '0' && at <= '9';
    }
}
