package io.quorate.deploy.partition;

import static io.quorate.client.Bytes.utf8;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Pipeline;
import io.quorate.client.RangeQuery;
import io.quorate.client.Session;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Runs with the Java client of a release, and so uses only what 0.1.0 had. It prints the result of
 * each kind of call in a partitioned keyspace, or the reason of its refusal.
 */
final class ReleasedClientProgram {

    private ReleasedClientProgram() {}

    /** The arguments are the endpoints, the keyspace, and a prefix for the keys. */
    public static void main(String[] arguments) {
        List<Bytes> keys = IntStream.range(10, 22).mapToObj(i -> utf8(arguments[2] + i)).toList();
        RangeQuery all = RangeQuery.prefix(utf8(arguments[2]));
        try (KvClient plain = KvClient.of(arguments[0].split(",", -1))) {
            KvClient client =
                    plain.with(plain.options().withTimeout(Duration.ofMinutes(1)))
                            .keyspace(arguments[1]);
            keys.forEach(key -> client.put(key, key));
            print("get", () -> keys.stream().flatMap(key -> client.get(key).kv().stream()).count());
            print("range", () -> client.range(all).kvs().size());
            print("count", () -> client.count(all).count());
            Session session = client.session();
            print("session", () -> session.range(all).kvs().size());
            try (Watch watch = client.watch(WatchQuery.prefix(utf8(arguments[2])))) {
                print("watch", watch::next);
            }
            try (Pipeline pipeline = client.pipeline()) {
                print(
                        "pipeline",
                        () -> keys.stream().map(key -> pipeline.put(key, key).join()).toList());
            }
        }
    }

    private static void print(String call, Supplier<?> result) {
        try {
            System.out.println(call + ": " + result.get());
        } catch (KvException refusal) {
            System.out.println(call + ": " + refusal.reason());
        } catch (CompletionException failed) {
            System.out.println(call + ": " + ((KvException) failed.getCause()).reason());
        }
    }
}
