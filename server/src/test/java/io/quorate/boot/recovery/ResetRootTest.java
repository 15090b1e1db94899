package io.quorate.boot.recovery;

import static io.quorate.boot.GrpcCalls.assertRefused;
import static io.quorate.boot.GrpcCalls.assertUnauthenticated;
import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.signIn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.HostProcess;
import io.quorate.boot.Node;
import io.quorate.boot.NodeFlags;
import io.quorate.boot.NodeWithUsers;
import io.quorate.boot.RecordedLog;
import io.quorate.boot.UserCluster;
import io.quorate.boot.exit.StartupException;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.DisableAuthRequest;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.SetPasswordRequest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;

/** {@code kvd --reset-root}. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Isolated
final class ResetRootTest {

    @TempDir Path directory;

    /** Starts a node, and waits until its reset has ended. Returns what it has logged last. */
    private static String outcomeOf(GrpcCalls.Call<?> start) throws Exception {
        try (var log = new RecordedLog(RootPasswordReset.class)) {
            start.make();
            Await.until("the reset ends", () -> !log.warnings().isEmpty());
            return log.warnings().getLast();
        }
    }

    @Test
    @Tag("slow")
    void aFollowerResetsThePasswordOnce() throws Exception {
        Path file = Files.writeString(directory.resolve("password"), "found again\n");
        try (var cluster = new UserCluster(directory)) {
            int node = cluster.follower();
            GrpcCalls.Call<?> restart =
                    () -> {
                        cluster.start(node, "--reset-root=" + file);
                        return node;
                    };
            assertTrue(outcomeOf(restart).startsWith("root has the password in"));
            done(() -> signIn(cluster.anonymous(node), "root", "found again"));
            done(() ->
                    cluster.users()
                            .setPassword(
                                    SetPasswordRequest.newBuilder()
                                            .setName("root")
                                            .setPassword("later")
                                            .build()));

            assertTrue(outcomeOf(restart).contains("already"));
            done(() -> signIn(cluster.anonymous(node), "root", "later"));
            assertUnauthenticated(() -> signIn(cluster.anonymous(node), "root", "found again"));
            assertFalse(
                    Files.readString(directory.resolve("n" + node + "/root-reset"))
                            .contains("found"));
        }
    }

    @Test
    @Tag("slow")
    void aFileThatWasGivenWhileUsersWereOffIsUsedUpAndAnotherPasswordIsNot() throws Exception {
        Path file = Files.writeString(directory.resolve("password"), "too early");
        try (var node = new NodeWithUsers(directory)) {
            GrpcCalls.Call<?> restart =
                    () -> {
                        node.restart("--reset-root=" + file);
                        return node;
                    };
            AuthGrpc.newBlockingV2Stub(node.as(node.rootKey()))
                    .disable(DisableAuthRequest.getDefaultInstance());
            assertTrue(outcomeOf(restart).contains("users are off"));
            done(() ->
                    AuthGrpc.newBlockingV2Stub(node.anonymous())
                            .enable(EnableAuthRequest.getDefaultInstance()));
            assertTrue(outcomeOf(restart).contains("already"));

            Files.writeString(file, "\uFEFF in time \r\n");
            assertTrue(outcomeOf(restart).startsWith("root has the password in"));
            done(() -> signIn(node.anonymous(), "root", " in time "));
        }
    }

    @Test
    void aFileWithoutOnePasswordKeepsTheNodeFromStarting() throws Exception {
        Path file = directory.resolve("password");
        assertRefused(file, "there is no such file");
        assertRefused(Files.writeString(file, "\n"), "a password has 1 to 1024 bytes");
        assertRefused(
                Files.writeString(file, "x".repeat(1 << 20)), "a password has 1 to 1024 bytes");
        assertRefused(Files.writeString(file, "one\n\n"), "it has more than one line");
        assertRefused(Files.write(file, new byte[] {-1}), "it is not text in UTF-8");
    }

    private void assertRefused(Path file, String why) {
        var flags = new ArrayList<>(NodeFlags.of(directory.resolve("n1")));
        flags.add("--reset-root=" + file);
        var refusal =
                assertThrows(
                        StartupException.class,
                        () -> Node.start(NodeFlags.config(flags), HostProcess.dedicated(_ -> {})));
        assertEquals("--reset-root " + file + ": " + why, refusal.getMessage());
    }
}
