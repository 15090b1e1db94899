package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.RequiredTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The unit for systemd, by systemd's own check, where there is one. */
class SystemdIT {

    static final Path UNIT = Distribution.home().getParent().resolveSibling("systemd/kvd.service");

    @TempDir private Path directory;

    @Test
    void systemdFindsNothingWrong() throws IOException, InterruptedException {
        String unit = atThisDistribution();
        assertEquals("", complaints(unit));
        String slipped = unit.replace("RestartPreventExitStatus", "RestartPreventsExitStatus");
        assertNotEquals("", complaints(slipped), "a slip is found");
    }

    @Test
    void systemdFindsNothingWrongInTheShippedUnitForBackups() throws Exception {
        Path home = Distribution.home();
        String unit = Files.readString(home.resolve("share/systemd/quorate-backup.service"));
        assertEquals("", complaints(unit.replace("/opt/quorate/", home + "/")));
    }

    @Test
    void systemdDoesNotGiveUpAfterQuickStarts() throws IOException {
        assertTrue(Files.readAllLines(UNIT).contains("StartLimitIntervalSec=0"));
    }

    /** It is checked that the program is there, so that has to be the one under test. */
    private static String atThisDistribution() throws IOException {
        String unit = Files.readString(UNIT);
        return unit.replace("/opt/quorate/", Distribution.home() + "/");
    }

    private String complaints(String unit) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("kvd.service"), unit);
        String analyze = RequiredTools.find("systemd-analyze", "systemd").toString();
        Process check =
                new ProcessBuilder(analyze, "verify", "--man=no", file.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(check.getInputStream().readAllBytes(), UTF_8);
        check.waitFor();
        return output;
    }
}
