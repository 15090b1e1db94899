package io.quorate.client.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

@Timeout(60)
@EnabledOnOs(OS.LINUX)
final class SystemLookupTest {

    @TempDir private Path directory;

    private SystemLookup program(String script) throws IOException {
        Path program = Files.writeString(directory.resolve("getent"), "#!/bin/sh\n" + script);
        assertTrue(program.toFile().setExecutable(true));
        return new SystemLookup(program);
    }

    /** A busy machine may need more than the lookup's patience. */
    private static List<InetAddress> found(SystemLookup lookup, String host) {
        while (!Thread.currentThread().isInterrupted()) {
            List<InetAddress> found = lookup.find(host);
            if (!found.isEmpty()) return found;
        }
        throw new AssertionError(host + " is not found");
    }

    @Test
    void theSystemKnowsItsOwnName() throws IOException {
        assertTrue(
                found(SystemLookup.GETENT, "localhost")
                        .contains(InetAddress.getByName("127.0.0.1")));
    }

    @Test
    void eachAddressCountsOnceAndThoseOfIpv4ComeFirst() throws IOException {
        SystemLookup lookup =
                program(
                        """
                        echo "::1             STREAM $2"
                        echo "::1             DGRAM"
                        echo "127.0.0.2       STREAM"
                        echo "127.0.0.2       RAW"
                        """);
        assertEquals(
                List.of(InetAddress.getByName("127.0.0.2"), InetAddress.getByName("::1")),
                found(lookup, "n1"));
    }

    @Test
    void aSystemThatHangsOrCannotBeAskedKnowsNothing() throws IOException {
        assertEquals(List.of(), program("exec sleep 600").find("n1"));
        assertEquals(List.of(), new SystemLookup(directory.resolve("missing")).find("n1"));
    }
}
