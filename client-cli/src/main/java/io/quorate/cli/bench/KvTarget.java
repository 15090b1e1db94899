package io.quorate.cli.bench;

import io.quorate.client.Bytes;
import io.quorate.client.Completion;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Siblings;
import io.quorate.client.core.Outcome;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;

/** Sends benchmark requests to Quorate, using the Java client's callback API. */
public final class KvTarget {

    /**
     * How many different random values the puts cycle through. With too few values, the store could
     * compress the repeated data.
     */
    private static final int VALUES = 64;

    private static final byte[] KEY_OF_ZERO = "bench/000000000".getBytes(StandardCharsets.US_ASCII);

    private final BitSet withSiblings = new BitSet();
    private final List<KvClient> keyspaces;
    private final Bytes[] values;

    /**
     * Creates a benchmark target that spreads its keys evenly over keyspaces.
     *
     * @param keyspaces one client per keyspace. All must be derived from the same {@code KvClient},
     *     so that the callbacks of all requests run on one thread
     */
    public KvTarget(List<KvClient> keyspaces, int valueBytes) {
        this.keyspaces = List.copyOf(keyspaces);
        this.values = new Bytes[VALUES];
        for (int i = 0; i < VALUES; i++) values[i] = Bytes.wrap(value(i, valueBytes));
    }

    /**
     * Makes each put to the given keyspace read its key first. The read returns a causal context,
     * which tells the put which values to replace. Without that context, each put would add one
     * more concurrent value (sibling) to the key.
     *
     * @param keyspace the keyspace's index in the list given to the constructor. It must be a
     *     quorum keyspace that keeps siblings
     */
    public void readBeforePuts(int keyspace) {
        withSiblings.set(keyspace);
    }

    /** The key with the number {@code n}. Benchmarks of other stores use the same keys. */
    public static String key(long n) {
        return new String(keyBytes(n), StandardCharsets.US_ASCII);
    }

    /**
     * Builds the key with the number {@code n}. Keys are built anew for each request, because a
     * cache of ten million keys would take too much memory.
     */
    private static byte[] keyBytes(long n) {
        byte[] key = KEY_OF_ZERO.clone();
        long left = n;
        for (int at = key.length - 1; left > 0; at--) {
            key[at] = (byte) ('0' + left % 10);
            left /= 10;
        }
        return key;
    }

    /** The value with the number {@code n}: pseudo-random bytes, which do not compress. */
    public static byte[] value(long n, int bytes) {
        byte[] value = new byte[bytes];
        new SplittableRandom(n).nextBytes(value);
        return value;
    }

    public Target puts() {
        return new Requests() {
            @Override
            public void issue(long n, Target.Completion done) {
                KvClient there = keyspaceOf(n);
                Bytes key = Bytes.wrap(keyBytes(n));
                Bytes value = values[(int) (n % VALUES)];
                if (withSiblings.get((int) (n % keyspaces.size()))) {
                    there.siblings(key, new ReadThenPut(there, key, value, new Callback(done)));
                } else {
                    there.put(key, value, new Callback(done));
                }
            }
        };
    }

    /** Whether any put may have taken effect, judging by the report of a run of {@link #puts}. */
    public static boolean mayHaveStored(BenchReport puts) {
        return puts.latencies().getTotalCount() > 0
                || puts.errors().keySet().stream()
                        .anyMatch(kind -> !kind.startsWith(Outcome.NOT_DONE + " "));
    }

    /** A target whose requests are gets, at the client's consistency level. */
    public Target gets() {
        return new Requests() {
            @Override
            public void issue(long n, Target.Completion done) {
                keyspaceOf(n).siblings(Bytes.wrap(keyBytes(n)), new Callback(done));
            }
        };
    }

    private KvClient keyspaceOf(long n) {
        return keyspaces.get((int) (n % keyspaces.size()));
    }

    private abstract class Requests implements Target {
        @Override
        public void execute(Runnable task) {
            keyspaces.getFirst().execute(task);
        }
    }

    private record Callback(Target.Completion done) implements Completion<Record> {
        @Override
        public void succeeded(Record result) {
            done.succeeded();
        }

        @Override
        public void failed(KvException why) {
            done.failed(why.outcome() + " " + why.reason());
        }
    }

    private record ReadThenPut(KvClient there, Bytes key, Bytes value, Callback end)
            implements Completion<Siblings> {
        @Override
        public void succeeded(Siblings found) {
            there.put(key, value, found.context(), end);
        }

        @Override
        public void failed(KvException why) {
            end.failed(why);
        }
    }
}
