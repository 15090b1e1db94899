package io.quorate.wire;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/** Reads IP addresses in numeric form. Does no DNS lookup. */
public final class IpLiteral {

    private static final int BYTES = 4;
    private static final int BYTE_MAX = 0xff;
    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,15}");

    private IpLiteral() {}

    /**
     * Reads an IP address. An IPv4 address may be short: 127.1 means 127.0.0.1.
     *
     * @throws IllegalArgumentException if the text is not an IP address
     */
    public static InetAddress parse(String text) {
        try {
            boolean isSix = text.indexOf(':') >= 0;
            // The brackets make the JDK accept only an IPv6 literal, and never do a DNS lookup.
            return isSix
                    ? InetAddress.getByName("[" + text + "]")
                    : InetAddress.getByAddress(four(text));
        } catch (NumberFormatException | UnknownHostException none) {
            throw new IllegalArgumentException("'" + text + "' is not an IP address", none);
        }
    }

    /** Parses IPv4 text. The last number fills all remaining bytes, so 127.1 means 127.0.0.1. */
    private static byte[] four(String text) {
        String[] numbers = text.split("\\.", -1);
        int last = numbers.length - 1;
        if (last >= BYTES) throw new NumberFormatException("more than four numbers");
        long address = 0;
        for (int i = 0; i < last; i++) {
            address |= number(numbers[i], BYTE_MAX) << Byte.SIZE * (BYTES - 1 - i);
        }
        address |= number(numbers[last], (1L << Byte.SIZE * (BYTES - last)) - 1);
        return ByteBuffer.allocate(BYTES).putInt((int) address).array();
    }

    private static long number(String digits, long max) {
        long number = DIGITS.matcher(digits).matches() ? Long.parseLong(digits) : -1;
        if (number < 0 || number > max) throw new NumberFormatException(digits);
        return number;
    }
}
