package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.recovery.ClusterIdResolver;
import io.quorate.boot.recovery.SoleSurvivor;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.OpenSlots;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Where the start of a node depends on {@code --engine}. */
final class OtherEngineTest {

    private static final String MEMBERS = "n1=127.0.0.1:7201,n2=127.0.0.1:7202,n3=127.0.0.1:7203";

    @TempDir Path directory;

    private KvdConfig config(String engine, String... more) {
        var flags = new ArrayList<>(List.of(more));
        flags.addAll(List.of("--id", "n1", "--engine", engine, "--journal-segment-size", "8MiB"));
        flags.addAll(List.of("--data-dir", directory.toString()));
        return NodeFlags.config(flags);
    }

    private KvdConfig member(String engine) {
        return config(engine, "--initial-cluster", MEMBERS);
    }

    /** Leaves a directory that holds these slots. */
    private void accept(String engine, long... slots) throws Exception {
        var records = new ArrayList<JournalRecord>();
        records.add(new JournalRecord.Promised(new HardState(4, Optional.of(new NodeId("n2")))));
        for (long slot : slots)
            records.add(new JournalRecord.Written(List.of(Entry.noOp(4, slot))));
        NodeStorage storage = NodeStorage.open(member(engine), StoreListener.NONE);
        storage.journal().write(List.of(new GroupAppend(GroupId.FIRST, records)));
        storage.journal().close();
        storage.close();
    }

    private Map<Path, Bytes> files() throws IOException {
        var files = new TreeMap<Path, Bytes>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList())
                files.put(file, Bytes.wrap(Files.readAllBytes(file)));
        }
        return files;
    }

    @ParameterizedTest
    @CsvSource({"raft, paxos", "paxos, raft"})
    void aDirectoryOfTheOtherEngineIsRefusedAndLeftAsItIs(String made, String given)
            throws Exception {
        accept(made, 1, 2);
        Map<Path, Bytes> before = files();
        var refused =
                assertThrows(
                        StartupException.class,
                        () -> NodeStorage.open(member(given), StoreListener.NONE));
        assertTrue(refused.getMessage().contains("made with --engine " + made), refused::toString);
        assertThrows(StartupException.class, () -> SoleSurvivor.recover(member(given), _ -> {}));
        assertEquals(before, files());
    }

    @Test
    void aNodeDoesNotJoinAClusterOfTheOtherEngine() throws Exception {
        var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        Server cluster =
                NettyServerBuilder.forAddress(anyPort).addService(new OfPaxos()).build().start();
        try {
            String address = "127.0.0.1:" + cluster.getPort();
            var refused =
                    assertThrows(
                            StartupException.class,
                            () -> ClusterIdResolver.resolve(config("raft", "--join", address)));
            assertTrue(refused.getMessage().endsWith("with --engine paxos"), refused::toString);
            assertEquals(
                    7,
                    ClusterIdResolver.resolve(config("paxos", "--join", address)).cluster().id());
        } finally {
            cluster.shutdownNow();
        }
    }

    private static final class OfPaxos extends ClusterGrpc.ClusterImplBase {

        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> call) {
            var status = StatusResponse.newBuilder().setEngine("paxos");
            status.getHeaderBuilder().setClusterId(7);
            call.onNext(status.build());
            call.onCompleted();
        }
    }

    @Test
    void aSoleSurvivorUnderPaxosHasLearnedItsSlotsUpToTheFirstGap() throws Exception {
        accept("paxos", 1, 2, 4, 5);
        KvdConfig config = member("paxos");
        String said = SoleSurvivor.recover(config, _ -> {});
        assertTrue(said.contains("up to entry 2 "), said);

        NodeStorage storage = NodeStorage.open(config, StoreListener.NONE);
        Engine engine =
                Engines.create(
                        EngineKind.PAXOS,
                        config.id(),
                        config.consensus(),
                        storage.first().recovered(),
                        EngineValues.memory());
        storage.journal().close();
        storage.close();
        assertEquals(3, engine.status().commitIndex());
        assertEquals(OpenSlots.NONE, engine.status().openSlots());
        assertEquals(Set.of(config.id()), engine.status().members().ids());
    }
}
