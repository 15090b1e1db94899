package io.quorate.deploy.harness;

import org.junit.jupiter.api.Assumptions;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Programs of the system that some tests need. Where {@code QUORATE_TOOLS} is {@code required}, as
 * {@code .ci/run} has it, a missing one fails the test; elsewhere the test prints a warning and is
 * skipped.
 */
public final class RequiredTools {

    private RequiredTools() {}

    /**
     * Where a program is.
     *
     * @param debian the Debian package that has it
     */
    public static Path find(String program, String debian) {
        return onPath(program, "apt-get install " + debian);
    }

    /** The same for one that Debian lacks. */
    public static Path findFromConda(String program) {
        return onPath(program, ".ci/run installs it from conda-forge");
    }

    private static Path onPath(String program, String advice) {
        Optional<Path> found =
                Arrays.stream(System.getenv("PATH").split(":"))
                        .map(directory -> Path.of(directory, program))
                        .filter(Files::isExecutable)
                        .findFirst();
        require(found.isPresent(), program + " (" + advice + ")");
        return found.orElseThrow();
    }

    /** Treats the lack of anything else, such as the rights of root, like a missing program. */
    public static void require(boolean isAvailable, String what) {
        expect(isAvailable, what);
        if (!isAvailable) Assumptions.abort(what);
    }

    /** The same for a test that can go on without it, and then leaves a part out. */
    public static void expect(boolean isAvailable, String what) {
        if (isAvailable) return;
        String missing = what + " is missing: what needs it is NOT TESTED";
        if ("required".equals(System.getenv("QUORATE_TOOLS"))) throw new AssertionError(missing);
        System.err.println("\n*** " + missing + " ***\n");
    }
}
