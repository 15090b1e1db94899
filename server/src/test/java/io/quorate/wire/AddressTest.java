package io.quorate.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.SplittableRandom;

/** What can be dialled, and that gRPC dials it. */
class AddressTest {

    /** What names and addresses are made of, and what they are not. */
    private static final String ALPHABET = "aZ09..--__::[]%/?#@, é\u0000";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1:7101",
                "[::1]:7101",
                "[2001:db8::4]:1",
                "[fe80::1%eth0]:7101",
                "localhost:7101",
                "db-1.example.com:65535",
                "kvd-0.kvd.default.svc.cluster.local.:7201",
                "1kv:7201"
            })
    void isDialledAndShownAsItWasWritten(String text) {
        assertEquals(text, Address.parse(text).toString());
        dial(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ":7101",
                "host",
                "host:",
                "host:0",
                "host:65536",
                "host:99999999999",
                "kv_4:7201",
                "kv.4:7201",
                "-kv:7201",
                "1.2.3:7201",
                "1.2.3.256:7201",
                "::1:7201",
                "[::1:7201",
                "[]:7201",
                "[::g]:7201",
                "[1.2.3.4]:7201",
                "http://host:7201",
                "a b:7201",
                "a..b:7201"
            })
    void isRefusedWithAReason(String text) {
        assertFalse(Address.isValid(text));
        var why = assertThrows(IllegalArgumentException.class, () -> Address.parse(text));
        assertTrue(why.getMessage().startsWith("'" + text + "' is not an address: "));
    }

    /**
     * An accepted address must not throw when its channel is made, because that happens on an event
     * loop.
     */
    @Test
    void whateverIsLetThroughIsDialled() {
        var random = new SplittableRandom(7);
        int dialled = 0;
        for (int i = 0; i < 200_000; i++) {
            var text = new StringBuilder();
            for (int length = random.nextInt(1, 8); length > 0; length--) {
                text.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
            }
            String address = text + ":7201";
            if (!Address.isValid(address)) continue;
            if (dialled++ % 16 == 0) dial(address);
        }
        assertTrue(dialled > 1_000, "only " + dialled);
    }

    private static void dial(String address) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(Address.parse(address).target())
                        .usePlaintext()
                        .build();
        assertEquals(ConnectivityState.IDLE, channel.getState(false));
        channel.shutdownNow();
    }

    @Test
    void loopbackIsTold() {
        for (String here : new String[] {"127.0.0.1:1", "127.9.9.9:1", "[::1]:1", "localhost:1"}) {
            assertTrue(Address.parse(here).isLoopback(), here);
        }
        for (String there : new String[] {"10.0.0.1:1", "[2001:db8::1]:1", "n1:1"}) {
            assertFalse(Address.parse(there).isLoopback(), there);
        }
    }
}
