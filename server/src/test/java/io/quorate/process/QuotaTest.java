package io.quorate.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.core.Reason;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A member alone, whose store meets a disk quota in a flush. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class QuotaTest {

    private static final String DISK_FULL = "quorate_disk_wal_full";
    private static final Bytes VALUE = Bytes.wrap(new byte[256 << 10]);

    private final List<Bytes> acknowledged = new ArrayList<>();

    @Test
    void writesAreRefusedUntilThereIsSpaceAndNoneIsLost(@TempDir Path directory)
            throws IOException {
        try (var server = new ServerProcess(directory, 10_000, "--store-memtable-size", "4MiB");
                var client = KvClient.of(server.clientAddress())) {
            server.await("taking writes", () -> write(client).isEmpty());
            try (var trials = new QuotaFault(server, "restarting", "pwrite64");
                    var _ = new QuotaFault(server, "rocksdb:high", "write")) {
                server.await("refusing", () -> write(client).equals(Optional.of(Reason.NO_SPACE)));
                trials.awaitFailure();
                trials.awaitFailure();
                assertFalse(server.log().contains("stopping"), "a restart without room");
                assertEquals(1, server.metric(DISK_FULL));
                assertAllAreRead(client, Consistency.EVENTUAL);
                assertAllAreRead(client, Consistency.LINEARIZABLE);
            }
            server.await("taking writes again", () -> write(client).isEmpty());
            assertEquals(0, server.metric(DISK_FULL));
            assertAllAreRead(client, Consistency.LINEARIZABLE);
        }
    }

    /** Returns why the write was not acknowledged. */
    private Optional<Reason> write(KvClient client) {
        Bytes key = Bytes.utf8("key/" + acknowledged.size());
        try {
            client.with(client.options().withTimeout(Duration.ofSeconds(1))).put(key, VALUE);
            acknowledged.add(key);
            return Optional.empty();
        } catch (KvException failed) {
            return Optional.of(failed.reason());
        }
    }

    private void assertAllAreRead(KvClient client, Consistency level) {
        var patient = client.options().withTimeout(Duration.ofMinutes(1)).withConsistency(level);
        for (Bytes key : acknowledged) {
            assertEquals(VALUE, client.with(patient).get(key).kv().orElseThrow().value());
        }
    }
}
