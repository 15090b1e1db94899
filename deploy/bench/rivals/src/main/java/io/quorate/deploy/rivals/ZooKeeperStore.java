package io.quorate.deploy.rivals;

import io.quorate.cli.bench.KvTarget;
import io.quorate.cli.bench.Target;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** ZooKeeper, and one session at its leader. */
public final class ZooKeeperStore {
    private static final int SESSION_MILLIS = 40_000;
    private static final long START_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int VALUES = 64;

    private final ZooKeeper client;
    private final List<byte[]> values;

    /**
     * The keys that exist. ZooKeeper serves a session's requests in order, so a key counts as
     * created once its create is sent.
     */
    private final BitSet created = new BitSet();

    private ZooKeeperStore(ZooKeeper client, int valueBytes) {
        this.client = client;
        this.values =
                IntStream.range(0, VALUES).mapToObj(n -> KvTarget.value(n, valueBytes)).toList();
    }

    /** Runs a node with these {@link NodeArguments}. */
    public static void main(String[] words) throws IOException {
        var node = NodeArguments.of(words);
        Files.createDirectories(node.directory());
        Files.writeString(node.directory().resolve("myid"), Integer.toString(node.index() + 1));
        var settings = new Properties();
        settings.setProperty("dataDir", node.directory().toString());
        settings.setProperty("tickTime", "2000");
        settings.setProperty("initLimit", "10");
        settings.setProperty("syncLimit", "10");
        settings.setProperty("standaloneEnabled", "false");
        settings.setProperty("admin.enableServer", "false");
        for (int i = 0; i < node.peers().size(); i++) {
            int electionPort = address(node.elections().get(i)).getPort();
            settings.setProperty(
                    "server." + (i + 1),
                    node.peers().get(i) + ":" + electionPort + ";" + node.clients().get(i));
        }
        var file = node.directory().resolve("zoo.cfg");
        try (var writer = Files.newBufferedWriter(file)) {
            settings.store(writer, null);
        }
        QuorumPeerMain.main(new String[] {file.toString()});
    }

    /** Connects, and returns a benchmark target for each workload, by the workload's name. */
    public static Map<String, Target> loads(List<String> endpoints, int valueBytes)
            throws IOException, InterruptedException, KeeperException {
        var client = new ZooKeeper(awaitLeader(endpoints), SESSION_MILLIS, _ -> {});
        client.create("/bench", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        var store = new ZooKeeperStore(client, valueBytes);
        return Map.of(
                "put", new LockedTarget(store::put),
                "get", new LockedTarget(store::syncAndGet),
                "stale-get", new LockedTarget(store::get));
    }

    private static String awaitLeader(List<String> endpoints) throws InterruptedException {
        for (long begun = System.nanoTime();
                System.nanoTime() - begun < START_NANOS;
                Thread.sleep(500)) {
            Optional<String> leader = endpoints.stream().filter(ZooKeeperStore::leads).findFirst();
            if (leader.isPresent()) return leader.get();
        }
        throw new IllegalStateException("ZooKeeper has no leader");
    }

    private static boolean leads(String endpoint) {
        URI at = address(endpoint);
        try {
            return FourLetterWordMain.send4LetterWord(at.getHost(), at.getPort(), "srvr")
                    .contains("Mode: leader");
        } catch (IOException | X509Exception.SSLContextException notYet) {
            return false;
        }
    }

    private static URI address(String hostAndPort) {
        return URI.create("//" + hostAndPort);
    }

    private void put(int key, Consumer<Optional<String>> end) {
        byte[] value = values.get(key % VALUES);
        if (created.get(key)) {
            client.setData(
                    path(key), value, -1, (code, _, _, _) -> end.accept(failure(code)), null);
        } else {
            created.set(key);
            client.create(
                    path(key),
                    value,
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT,
                    (code, _, _, _) -> end.accept(failure(code)),
                    null);
        }
    }

    /**
     * Sends a sync and then a get, which is ZooKeeper's closest equivalent to a linearizable read.
     * If the sync fails, so does the get.
     */
    private void syncAndGet(int key, Consumer<Optional<String>> end) {
        client.sync(path(key), (_, _, _) -> {}, null);
        get(key, end);
    }

    private void get(int key, Consumer<Optional<String>> end) {
        client.getData(path(key), false, (code, _, _, _, _) -> end.accept(failure(code)), null);
    }

    private static String path(int key) {
        return "/" + KvTarget.key(key);
    }

    private static Optional<String> failure(int number) {
        var code = KeeperException.Code.get(number);
        return code == KeeperException.Code.OK ? Optional.empty() : Optional.of(code.name());
    }
}
