package io.quorate.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.adapter.loop.NodeLoop;
import io.quorate.transport.TestEventLoop;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A time namespace of Linux shows a process a machine that was suspended for years. */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
@Tag("slow")
class SuspendedMachineTest {

    private static final Duration SUSPENDED = Duration.ofDays(3_650);

    /** Prints {@link System#nanoTime}, the time of a node, and that of a client's leases. */
    static final class Clocks {

        private Clocks() {}

        public static void main(String[] arguments) throws ReflectiveOperationException {
            System.out.print(System.nanoTime() + " " + ofNode() + " " + ofClient());
        }

        private static long ofNode() {
            var time = new CompletableFuture<Long>();
            try (var one = new TestEventLoop()) {
                new NodeLoop(one.loop, 1, _ -> {}, time::completeExceptionally)
                        .start(time::complete);
                return time.join();
            }
        }

        private static Object ofClient() throws ReflectiveOperationException {
            Class<?> elapsed = Class.forName("io.quorate.client.internal.loop.SuspendAwareClock");
            Field time = elapsed.getDeclaredField("TIME");
            Method nanos = elapsed.getDeclaredMethod("nanos");
            time.setAccessible(true);
            nanos.setAccessible(true);
            return nanos.invoke(time.get(null));
        }
    }

    @Test
    void nodesAndClientsCountTheTimeThatTheJvmMisses() throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(
                                "unshare",
                                "--map-root-user",
                                "--fork",
                                "--time",
                                "--boottime=" + SUSPENDED.toSeconds(),
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Clocks.class.getName())
                        .redirectErrorStream(true)
                        .start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        boolean isRequired = "required".equals(System.getenv("QUORATE_TOOLS"));
        assumeTrue(isRequired || !said.startsWith("unshare:"), said);
        assertEquals(0, process.waitFor(), said);

        List<String> nanos = List.of(said.lines().toList().getLast().split(" "));
        long ofJvm = Long.parseLong(nanos.get(0));
        assertTrue(Long.parseLong(nanos.get(1)) - ofJvm > SUSPENDED.toNanos() / 2, said);
        assertTrue(Long.parseLong(nanos.get(2)) - ofJvm > SUSPENDED.toNanos() / 2, said);
    }
}
