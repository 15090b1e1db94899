package io.quorate.api.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.boot.TestNodes;
import io.quorate.boot.exit.StartupException;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.TenantSettings;
import io.quorate.client.core.Reason;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A member of the first release would feed the messages of every group to group 1. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class GroupVersionTest {

    @Test
    void noGroupIsMadeWhileAMemberMayRunTheFirstRelease(@TempDir Path directory)
            throws IOException, StartupException {
        try (var nodes = new TestNodes(directory, 3);
                var client = KvClient.of(nodes.clientPort(1).toString())) {
            // The third member never comes, so the others need not wait long for it.
            nodes.start(1, "--new-cluster-wait=1s");
            nodes.start(2, "--new-cluster-wait=1s");
            var keyspaces =
                    client.with(client.options().withTimeout(Duration.ofMinutes(1))).keyspaces();
            var refused =
                    assertThrows(
                            NotDoneException.class,
                            () -> keyspaces.createInNewGroup("orders", KeyspaceLimits.NONE));
            assertEquals(Reason.UNSUPPORTED, refused.reason());

            KeyspaceLimits none = KeyspaceLimits.NONE;
            TenantSettings settings = TenantSettings.DEFAULT;
            for (Executable ofTenants :
                    List.<Executable>of(
                            () ->
                                    keyspaces.createTenant(
                                            "orders", none, settings.withHistoryBytesMax(1)),
                            () -> keyspaces.createLoading("orders", none, settings, "file", 1),
                            () -> keyspaces.alterTenant("default", none, 1),
                            () ->
                                    keyspaces.beginLoad(
                                            keyspaces.describe("default").keyspace(), "file", 1),
                            () -> keyspaces.save("default", OutputStream.nullOutputStream()))) {
                String why = assertThrows(NotDoneException.class, ofTenants).getMessage();
                assertTrue(why.contains("needs cluster version 9"), why);
            }
        }
    }
}
