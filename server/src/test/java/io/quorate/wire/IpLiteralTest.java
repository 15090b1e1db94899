package io.quorate.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.net.InetAddress;
import java.util.SplittableRandom;
import java.util.function.Function;

// Most of the time goes into stack traces, which are short on a thread of their own.
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class IpLiteralTest {

    /** Newer JDKs have a reader that asks no resolver; older ones need ours. */
    @Test
    void readsWhatTheNewerJdkReads() {
        var random = new SplittableRandom(7);
        int read = 0;
        for (int i = 0; i < 200_000; i++) {
            var text = new StringBuilder();
            String alphabet = random.nextBoolean() ? "0125.." : "0af:::1.";
            for (int length = random.nextInt(1, 13); length > 0; length--) {
                text.append(alphabet.charAt(random.nextInt(alphabet.length())));
            }
            String expected = read(InetAddress::ofLiteral, text.toString());
            assertEquals(expected, read(IpLiteral::parse, text.toString()), text.toString());
            if (!expected.isEmpty()) read++;
        }
        assertTrue(read > 10_000, "only " + read);
    }

    private static String read(Function<String, InetAddress> reader, String text) {
        try {
            return reader.apply(text).getHostAddress();
        } catch (IllegalArgumentException none) {
            return "";
        }
    }
}
