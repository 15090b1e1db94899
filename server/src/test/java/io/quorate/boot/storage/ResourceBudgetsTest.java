package io.quorate.boot.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.rocks.RocksLimits;
import io.quorate.call.memory.CallMemory;
import io.quorate.core.command.Limits;
import io.quorate.core.directory.Directory;
import io.quorate.peer.GrpcPeers;
import io.quorate.peer.StoreCapacity;
import io.quorate.replica.snapshot.SnapshotLimits;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The budgets of a node with the most groups and rings fit the limits that it is shipped with. */
class ResourceBudgetsTest {

    private static final int STORES = 1 + Directory.LOCATIONS_MAX;

    /** The thread budget of the JVM and the node, excluding stores. An idle node has 27. */
    private static final int OWN_THREADS = 64;

    private static long shipped(String file, String pattern) throws IOException {
        var found = Pattern.compile(pattern).matcher(Files.readString(Path.of("../deploy", file)));
        assertTrue(found.find(), pattern);
        return Long.parseLong(found.group(1));
    }

    /** The serial collector keeps one survivor space empty, which is a thirtieth of the heap. */
    private static MemoryBudget memory(long heapMib, long directMib) {
        return new MemoryBudget((heapMib << 20) * 29 / 30, directMib << 20);
    }

    private static MemoryBudget shippedMemory() throws IOException {
        return memory(
                shipped("bin/kvd", "-Xmx(\\d+)m"),
                shipped("bin/kvd", "MaxDirectMemorySize=(\\d+)m"));
    }

    @Test
    void theHeapHoldsEveryMixOfGroupsAndRingsWithBudgetsOfFullSize() throws IOException {
        MemoryBudget memory = shippedMemory();

        for (int rings = 0; rings < STORES; rings++) {
            long needed = memory.heapBytes(STORES - rings, rings);
            assertTrue(needed <= memory.heapLimit(), rings + " rings need " + needed);
        }
        assertEquals(memory(4_096, 256).unappliedBytes(), memory.unappliedBytes());
    }

    @Test
    void oneGroupReachesItsOwnLimitsOnLeasesAndClients() throws IOException {
        assertTrue(shippedMemory().leasesMax() > Limits.LEASES_MAX + Limits.CLIENTS_MAX);
    }

    @Test
    void theMemoryOutsideTheHeapHoldsFiveMembers() throws IOException {
        MemoryBudget memory = shippedMemory();

        long responses =
                CallMemory.bufferBytesMax(memory.directLimit()) * 3 / 2; // with early requests
        long links = GrpcPeers.LINK_BYTES_MAX;
        long journal = 2L * NodeStorage.BATCH_BYTES_MAX;
        long chunks = (long) STORES * SnapshotLimits.defaults().chunkBytes();
        assertTrue(responses + links + journal + chunks <= memory.directLimit());
        assertTrue(memory.storesInDirectMemory() >= STORES);
    }

    @ParameterizedTest
    @ValueSource(longs = {64, 128, 192, 256})
    void aSmallerHeapHoldsFewerStoresWithSmallerBudgets(long heapMib) {
        MemoryBudget memory = memory(heapMib, 256);
        int stores = memory.storesInHeap();

        assertTrue(stores > 1 && stores < STORES, stores + " stores");
        assertTrue(memory.heapBytes(stores - 1, 1) <= memory.heapLimit());
        assertTrue(memory.heapBytes(stores, 1) > memory.heapLimit());
    }

    @Test
    void theScarcestResourceLimitsTheStores() throws IOException {
        var files = new FileDescriptorBudget(65_536);

        assertTrue(ResourceBudgets.capacity(shippedMemory(), files).stores() >= STORES);
        assertEquals(
                StoreCapacity.byOpenFiles(25),
                ResourceBudgets.capacity(shippedMemory(), new FileDescriptorBudget(1_024)));
        assertEquals(StoreCapacity.byHeap(1), ResourceBudgets.capacity(memory(16, 256), files));
        assertEquals(
                StoreCapacity.byDirectMemory(51),
                ResourceBudgets.capacity(memory(384, 128), files));
    }

    @Test
    void theUnitAllowsTheFilesAndThreadsOfTheMostStores() throws IOException {
        var descriptors =
                new FileDescriptorBudget(shipped("systemd/kvd.service", "LimitNOFILE=(\\d+)"));
        assertTrue(descriptors.storesCreatedMax() >= STORES);
        assertTrue(
                new FileDescriptorBudget(4_096).storesCreatedMax() >= STORES, "as the manual says");
        // Each store has a thread while it flushes or works on a snapshot.
        int threads = OWN_THREADS + RocksLimits.COMPACTION_THREADS + STORES;
        assertTrue(threads <= shipped("systemd/kvd.service", "TasksMax=(\\d+)"));
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 512, 1_024, 4_096, 65_536})
    void theDescriptorsAddUpForAsManyStoresAsANodeOpens(long all) {
        var of = new FileDescriptorBudget(all);
        assertTrue(of.storesCreatedMax() <= of.storesOpenedMax());
        for (int stores = 1; stores <= Math.min(STORES, of.storesOpenedMax()); stores++) {
            assertTrue(of.storeFiles(stores) >= (long) stores * RocksLimits.STORE_FILES_MIN);
            long others =
                    (long) of.reserved() + of.httpConnections() + of.clientConnections(stores);
            assertEquals(all, of.storeFiles(stores) + others);
        }
    }

    @Test
    void aShareIsKeptBackHoweverFewDescriptorsThereAre() {
        assertEquals(List.of(16, 16, 16), shares(64));
        assertEquals(List.of(60, 16, 96), shares(300));
        assertEquals(List.of(204, 51, 641), shares(1_024));
        assertEquals(List.of(8_192, 256, 515_328), shares(524_288));
    }

    private static List<Integer> shares(long all) {
        var of = new FileDescriptorBudget(all);
        return List.of(of.storeFiles(1), of.httpConnections(), of.clientConnections(1));
    }
}
