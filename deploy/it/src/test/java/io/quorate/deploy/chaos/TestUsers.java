package io.quorate.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.Polling;

import java.util.List;

/** Turns users on in a cluster with the tests' certificates. Their clients are then root. */
public final class TestUsers {

    private TestUsers() {}

    /** Leaves anonymous no right. A new cluster refuses users until its version has risen. */
    public static void turnOn(KvClient root) {
        ensure(() -> root.auth().enable(""));
        ensure(
                () -> root.users().revokeRole("anonymous", "unrestricted"),
                Reason.ACCOUNT_NOT_FOUND);
        assertEquals(List.of("root"), root.auth().status().roles());
    }

    /** Repeats a change until it is done, or refused because an earlier attempt was. */
    public static void ensure(Runnable change, Reason whenDone) {
        Polling.await(
                "the change of users is done",
                () -> {
                    try {
                        change.run();
                        return true;
                    } catch (KvException failed) {
                        if (failed.reason() == whenDone) return true;
                        System.out.println("  " + failed.getMessage());
                        return false;
                    }
                });
    }

    /** Repeats a change that may be done twice. */
    public static void ensure(Runnable change) {
        ensure(change, Reason.ACCOUNT_EXISTS);
    }
}
