package io.quorate.boot.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.boot.exit.ExitCode;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** The shipped systemd unit starts a node again after exit code 1, but not after 2. */
final class UnavailableSettingsTest {

    private static final String UNKNOWN_HOST = "--client-listen no-such-host.invalid:1";

    @Test
    void aNameOrFileThatMayComeLaterLetsTheNodeBeStartedAgain() {
        String oidc = "--oidc-issuer https://a.example --oidc-audience kv --oidc-roles a:b=c";
        assertEquals(ExitCode.CANNOT_START, exitCode(UNKNOWN_HOST));
        assertEquals(ExitCode.CANNOT_START, exitCode(oidc + " --oidc-token-file missing"));
    }

    @Test
    void aWrongSettingBesideItIsStillFinal() {
        assertEquals(ExitCode.USAGE, exitCode(UNKNOWN_HOST + " --heartbeat never"));
    }

    private static ExitCode exitCode(String line) {
        var action = KvdCommandLine.read(List.of(line.split(" ")), Map.of());
        return assertInstanceOf(KvdCommandLine.Action.UsageError.class, action).exitCode();
    }
}
