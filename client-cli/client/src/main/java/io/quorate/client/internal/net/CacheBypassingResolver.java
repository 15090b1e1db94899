package io.quorate.client.internal.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Resolves host names bypassing the JVM's DNS cache, so that a member that has moved is found soon.
 * The JVM caches a name for 30 seconds, and a library must not change that for its whole process.
 * But the cache is case-sensitive and DNS is not (RFC 4343), so this class varies the name's letter
 * case each second. For a name with too few letters, it asks the {@linkplain SystemLookup system}
 * instead, at most once a second. Thread-safe.
 */
public final class CacheBypassingResolver implements HostNames {

    /**
     * How many letters of a host name are varied between upper and lower case, to bypass the JVM's
     * case-sensitive DNS cache. Five letters give 31 other spellings. One spelling is used per
     * second, so each has expired from the 30-second cache before it is used again.
     */
    private static final int LETTERS_MAX = 5;

    private static final int OTHER_SPELLINGS = (1 << LETTERS_MAX) - 1;

    private static final long SECOND_NANOS = 1_000_000_000L;

    /** The most host names whose lookups are cached; far more than a client uses. */
    private static final int CACHED_MAX = 256;

    private static final Pattern NAME = Pattern.compile("[^-:][^:]*");

    private record CachedLookup(long second, List<InetAddress> addresses) {}

    private final LongSupplier clock;
    private final Function<String, List<InetAddress>> system;
    private final Map<String, CachedLookup> lastLookups = new ConcurrentHashMap<>();

    /**
     * {@code clock} gives monotonic nanoseconds. All resolvers in a process must use the same
     * clock, because they share the JVM's DNS cache.
     */
    public CacheBypassingResolver(LongSupplier clock) {
        this(clock, SystemLookup.GETENT::find);
    }

    CacheBypassingResolver(LongSupplier clock, Function<String, List<InetAddress>> system) {
        this.clock = clock;
        this.system = system;
    }

    @Override
    public List<InetAddress> find(String host) throws UnknownHostException {
        return List.of(InetAddress.getAllByName(host));
    }

    /**
     * Bypasses the JVM's DNS cache by varying the case of the name's letters. If that lookup fails,
     * tries the original name, because some hosts files are case-sensitive. A name with too few
     * letters to vary is first looked up with {@code getent}.
     */
    @Override
    public List<InetAddress> findAnew(String host) throws UnknownHostException {
        long second = Math.floorDiv(clock.getAsLong(), SECOND_NANOS);
        List<InetAddress> found = isShortName(host) ? lookUpInSystem(host, second) : List.of();
        if (!found.isEmpty()) return found;
        try {
            return find(spelled(host, 1 + Math.floorMod(second, OTHER_SPELLINGS)));
        } catch (UnknownHostException unknown) {
            return find(host);
        }
    }

    /**
     * Whether the host name has too few letters to bypass the JVM's DNS cache by varying their
     * case. False for an IP address.
     */
    private static boolean isShortName(String host) {
        long letters = host.chars().filter(Character::isLetter).count();
        return letters > 0 && letters < LETTERS_MAX && NAME.matcher(host).matches();
    }

    private List<InetAddress> lookUpInSystem(String host, long second) {
        CachedLookup last = lastLookups.get(host);
        if (last != null && last.second() == second) return last.addresses();
        List<InetAddress> addresses = system.apply(host);
        if (lastLookups.size() >= CACHED_MAX) lastLookups.clear();
        lastLookups.put(host, new CachedLookup(second, addresses));
        return addresses;
    }

    /**
     * Varies the letter case of a host name, to bypass the JVM's case-sensitive DNS cache. Each of
     * the five low bits of {@code second}, the current time, flips the case of one letter. So the
     * spelling changes every second, or less often if the name has fewer than five letters.
     */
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
