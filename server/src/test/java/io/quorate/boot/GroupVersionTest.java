package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.core.Reason;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A member of the first release would feed the messages of every group to group 1. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class GroupVersionTest {

    @Test
    void noGroupIsMadeWhileAMemberMayRunTheFirstRelease(@TempDir Path directory)
            throws StartupException {
        List<Throwable> fatal = new CopyOnWriteArrayList<>();
        List<KvdConfig> three =
                NodeFlags.ofCluster(directory, 3).stream().map(GroupVersionTest::config).toList();
        try (var _ = Node.start(three.get(0), HostProcess.dedicated(fatal::add));
                var _ = Node.start(three.get(1), HostProcess.dedicated(fatal::add));
                var client = KvClient.of(three.get(0).addresses().clientListen().toString())) {
            var keyspaces =
                    client.with(client.options().withTimeout(Duration.ofMinutes(1))).keyspaces();
            var refused =
                    assertThrows(
                            NotDoneException.class,
                            () -> keyspaces.createInNewGroup("orders", KeyspaceLimits.NONE));
            assertEquals(Reason.UNSUPPORTED, refused.reason());
        }
        assertEquals(List.of(), fatal);
    }

    private static KvdConfig config(List<String> flags) {
        // The third member never comes, so the others need not wait long for it.
        List<String> all = new ArrayList<>(flags);
        all.add("--new-cluster-wait=1s");
        return NodeFlags.config(all);
    }
}
