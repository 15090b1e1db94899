package io.quorate.client.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;

final class CacheBypassingResolverTest {

    private static final String NAME = "kv-0.kv.test";

    /** A JVM chooses its resolver once, so this runs in one of its own. */
    static final class Moving {

        private Moving() {}

        public static void main(String[] arguments) throws IOException {
            Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
            var nanos = new AtomicLong();
            var names = new CacheBypassingResolver(nanos::get);
            Files.writeString(hosts, "127.0.0.2 " + NAME + "\n");
            print(names.find(NAME));
            nanos.addAndGet(1_000_000_000);
            // Unlike DNS, the JDK's own file of hosts minds the case.
            print(names.findAnew(NAME));
            Files.writeString(hosts, "127.0.0.3 " + String.join(" ", spellings(NAME)) + "\n");
            nanos.addAndGet(1_000_000_000);
            print(names.find(NAME));
            print(names.findAnew(NAME));
        }

        private static void print(List<InetAddress> found) {
            System.out.print(found.stream().map(address -> address.getAddress()[3]).toList());
        }
    }

    @Test
    void aNewAddressIsFoundAfterASecondWhileTheJvmKeepsTheOld(@TempDir Path directory)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                                "-Dsun.net.inetaddr.ttl=3600",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Moving.class.getName())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        assertEquals("[2][2][2][3]", output);
    }

    @Test
    void noSpellingComesAgainWhileTheJvmRemembersIt() {
        assertEquals(32, spellings(NAME).size());
        assertEquals(NAME, CacheBypassingResolver.spelled(NAME, 32));
    }

    @Test
    void aShortNameSharesTheTimeAmongItsSpellings() {
        assertEquals(List.of("kv1", "kV1", "Kv1", "KV1"), spellings("kv1"));
        assertEquals("kV1", CacheBypassingResolver.spelled("kv1", 8));
    }

    @Test
    void theSystemIsAskedForAShortNameOnceASecond() throws IOException {
        var nanos = new AtomicLong();
        var address = new AtomicReference<>(InetAddress.getByName("127.0.0.2"));
        var names = new CacheBypassingResolver(nanos::get, _ -> List.of(address.get()));
        List<InetAddress> old = names.findAnew("n1");
        assertEquals(List.of(address.get()), old);
        address.set(InetAddress.getByName("127.0.0.3"));
        assertEquals(old, names.findAnew("n1"));
        nanos.addAndGet(1_000_000_000);
        assertEquals(List.of(address.get()), names.findAnew("n1"));
    }

    @Test
    void theSystemIsNotAskedForAddressesOrLongNames() throws IOException {
        var names = new CacheBypassingResolver(System::nanoTime, host -> fail("asked for " + host));
        for (String host : List.of("127.0.0.1", "::ffff:127.0.0.1", "localhost")) {
            assertTrue(names.findAnew(host).getFirst().isLoopbackAddress(), host);
        }
    }

    private static List<String> spellings(String host) {
        return LongStream.range(0, 32)
                .mapToObj(second -> CacheBypassingResolver.spelled(host, second))
                .distinct()
                .toList();
    }
}
