package io.quorate.wire;

import java.util.Optional;

/**
 * The git commit that this program was built from. The launchers pass it on from the distribution's
 * file {@code lib/commit}, so that a new commit changes no jar.
 */
public final class BuildCommit {

    private BuildCommit() {}

    /** The commit, such as {@code 84d3e00a1b2c}, with {@code -dirty} if modified; or empty. */
    public static Optional<String> current() {
        return Optional.of(System.getProperty("quorate.commit", ""))
                .filter(hash -> !hash.isEmpty());
    }
}
