package io.quorate.deploy.rivals;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.client.RheaKVStore;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.configured.MultiRegionRouteTableOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.PlacementDriverOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.RheaKVStoreOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.RocksDBOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.StoreEngineOptionsConfigured;
import com.alipay.sofa.jraft.rhea.storage.StorageType;

import io.quorate.cli.bench.KvTarget;
import io.quorate.cli.bench.Target;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** SOFAJRaft's key-value store: one region, on RocksDB. */
public final class RheaKvStore {
    private static final long ONLY_REGION = -1;
    private static final int ELECTION_MILLIS = 6_000;
    private static final long START_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int VALUES = 64;

    private RheaKvStore() {}

    /** Runs a node with these {@link NodeArguments}. */
    public static void main(String[] words) throws InterruptedException {
        var node = NodeArguments.of(words);
        var raft = new NodeOptions();
        raft.setElectionTimeoutMs(ELECTION_MILLIS);
        // The Raft log is fsynced but the state machine is not, as in the other stores compared.
        var rocks =
                RocksDBOptionsConfigured.newConfigured()
                        .withDbPath(node.directory().resolve("state").toString())
                        .withSync(false)
                        .config();
        var engine =
                StoreEngineOptionsConfigured.newConfigured()
                        .withStorageType(StorageType.RocksDB)
                        .withRocksDBOptions(rocks)
                        .withRaftDataPath(node.directory().resolve("raft").toString())
                        .withServerAddress(JRaftUtils.getEndPoint(node.clients().get(node.index())))
                        .withCommonNodeOptions(raft)
                        .config();
        var _ =
                open(
                        RheaKVStoreOptionsConfigured.newConfigured()
                                .withInitialServerList(String.join(",", node.clients()))
                                .withStoreEngineOptions(engine)
                                .withPlacementDriverOptions(
                                        PlacementDriverOptionsConfigured.newConfigured()
                                                .withFake(true)
                                                .config())
                                .config());
        Thread.currentThread().join();
    }

    /** Connects, and returns a benchmark target for each workload, by the workload's name. */
    public static Map<String, Target> loads(List<String> endpoints, int valueBytes)
            throws InterruptedException {
        var routes =
                MultiRegionRouteTableOptionsConfigured.newConfigured()
                        .withInitialServerList(ONLY_REGION, String.join(",", endpoints))
                        .config();
        RheaKVStore client =
                open(
                        RheaKVStoreOptionsConfigured.newConfigured()
                                .withPlacementDriverOptions(
                                        PlacementDriverOptionsConfigured.newConfigured()
                                                .withFake(true)
                                                .withRegionRouteTableOptionsList(routes)
                                                .config())
                                .config());
        List<byte[]> values =
                IntStream.range(0, VALUES).mapToObj(n -> KvTarget.value(n, valueBytes)).toList();
        awaitLeader(client, values.getFirst());
        return Map.of(
                "put", target(n -> client.put(key(n), values.get(n % VALUES))),
                "get", target(n -> client.get(key(n), true)),
                "stale-get", target(n -> client.get(key(n), false)));
    }

    private static RheaKVStore open(RheaKVStoreOptions options) {
        var store = new DefaultRheaKVStore();
        if (!store.init(options)) throw new IllegalStateException("RheaKV did not start");
        return store;
    }

    private static void awaitLeader(RheaKVStore client, byte[] value) throws InterruptedException {
        long begunNanos = System.nanoTime();
        while (true) {
            try {
                var _ = client.put(key(0), value).get();
                return;
            } catch (ExecutionException | RuntimeException notYet) {
                if (System.nanoTime() - begunNanos > START_NANOS)
                    throw new IllegalStateException("RheaKV has no leader", notYet);
                Thread.sleep(500);
            }
        }
    }

    private static byte[] key(int n) {
        return KvTarget.key(n).getBytes(US_ASCII);
    }

    private static Target target(IntFunction<CompletableFuture<?>> request) {
        return new LockedTarget((key, end) -> {
            var _ = request.apply(key).whenComplete((_, why) -> end.accept(kindOf(why)));
        });
    }

    private static Optional<String> kindOf(Throwable failureOrNull) {
        return Optional.ofNullable(failureOrNull).map(why -> why.getClass().getSimpleName());
    }
}
