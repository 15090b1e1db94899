package io.quorate.cli.base;

import java.nio.file.Path;

/** Finds the other programs of the distribution that kvctl came with. */
public final class DistributionPrograms {

    /** The system property in which the launcher passes the distribution's directory. */
    private static final String HOME_PROPERTY = "quorate.home";

    private DistributionPrograms() {}

    /**
     * The path of a program in the distribution's {@code bin} directory. The file may not exist.
     */
    public static Path path(String name) {
        return Path.of(System.getProperty(HOME_PROPERTY, "."), "bin", name);
    }
}
