package io.quorate.deploy.upgrade;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.ReleasedDistribution;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Compiles all releases. Maven runs this class before the other process tests, so that their
 * timeouts need not cover minutes of compiling.
 */
@Tag("releases")
@Execution(ExecutionMode.CONCURRENT)
class ReleasedDistributionIT {

    @ParameterizedTest
    @ValueSource(
            strings = {
                ReleasedDistribution.FOURTH,
                ReleasedDistribution.THIRD,
                ReleasedDistribution.SECOND,
                ReleasedDistribution.FIRST
            })
    void aReleaseHasItsOwnProgramsAndItsKvctlStarts(String release) throws IOException {
        Path home = ReleasedDistribution.home(release);
        for (String jar : List.of("lib/kvd.jar", "lib/kvctl.jar")) {
            assertNotEquals(
                    -1, Files.mismatch(home.resolve(jar), Distribution.home().resolve(jar)), jar);
        }
        String kvctl = Distribution.program(home, "kvctl").toString();
        ProgramResult.run(kvctl, Map.of(), new byte[0], "--version").expect(0);
    }
}
