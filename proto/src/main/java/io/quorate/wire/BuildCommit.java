package io.quorate.wire;

import java.util.Optional;

/**
 * The git commit that this program was built from. The launcher scripts read it from the
 * distribution's file {@code lib/commit}. It is kept out of the jars, so that a new commit alone
 * changes no jar.
 */
public final class BuildCommit {

    private BuildCommit() {}

    /** The commit, such as {@code 84d3e00a1b2c}, with {@code -dirty} if modified; or empty. */
    public static Optional<String> current() {
        return Optional.of(System.getProperty("quorate.commit", ""))
                .filter(hash -> !hash.isEmpty());
    }
}
