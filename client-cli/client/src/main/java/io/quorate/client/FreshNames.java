package io.quorate.client;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Looks names up so that a member that has moved is found soon. The JVM keeps the answer for a name
 * for 30 seconds, and a library must not change that for its whole process. But the JVM tells upper
 * from lower case, and DNS does not (RFC 4343). So each second has its own spelling. Safe to share
 * between threads.
 */
final class FreshNames implements Core.HostNames {

    /** These letters give 31 other spellings, so the JVM has forgotten one when it comes again. */
    private static final int LETTERS_MAX = 5;

    private static final int OTHER_SPELLINGS = (1 << LETTERS_MAX) - 1;

    private static final long SECOND_NANOS = 1_000_000_000L;

    private final LongSupplier clock;

    /**
     * @param clock monotonic, in nanoseconds; the same for all clients of a process, because they
     *     share the cache
     */
    FreshNames(LongSupplier clock) {
        this.clock = clock;
    }

    @Override
    public List<InetAddress> find(String host) throws UnknownHostException {
        return List.of(InetAddress.getAllByName(host));
    }

    /** Falls back on the name as it was given, because some files of hosts mind the case. */
    @Override
    public List<InetAddress> findAnew(String host) throws UnknownHostException {
        long second = Math.floorDiv(clock.getAsLong(), SECOND_NANOS);
        try {
            return find(spelled(host, 1 + Math.floorMod(second, OTHER_SPELLINGS)));
        } catch (UnknownHostException unknown) {
            return find(host);
        }
    }

    /** Each bit of the second turns one letter. With fewer letters, a spelling lasts longer. */
    static String spelled(String host, long second) {
        char[] name = host.toCharArray();
        int bit = LETTERS_MAX;
        for (int i = 0; i < name.length && bit > 0; i++) {
            if (!Character.isLetter(name[i])) continue;
            bit--;
            if ((second >> bit & 1) == 1) name[i] = turned(name[i]);
        }
        return new String(name);
    }

    private static char turned(char letter) {
        return Character.isUpperCase(letter)
                ? Character.toLowerCase(letter)
                : Character.toUpperCase(letter);
    }
}
