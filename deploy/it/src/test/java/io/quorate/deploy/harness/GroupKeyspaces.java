package io.quorate.deploy.harness;

import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.core.Reason;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Makes keyspaces with groups of their own. */
public final class GroupKeyspaces {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private GroupKeyspaces() {}

    /**
     * Returns a client of the new keyspace. Waits until a new cluster has agreed on its version.
     */
    public static KvClient create(KvClient client, String name) {
        return create(client, name, "");
    }

    /** The same with the engine that group 1 does not have. */
    public static KvClient createWithOtherEngine(KvClient client, String name) {
        return create(client, name, Distribution.engine().equals("raft") ? "paxos" : "raft");
    }

    private static KvClient create(KvClient client, String name, String engine) {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            try {
                client.keyspaces().createInNewGroup(name, KeyspaceLimits.NONE, engine);
                return client.keyspace(name);
            } catch (KvException why) {
                if (why.reason() == Reason.KEYSPACE_EXISTS) return client.keyspace(name);
                boolean mayPass = why.reason() == Reason.UNSUPPORTED || why.reason().mayPass();
                if (!mayPass || System.nanoTime() - end > 0) throw why;
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }
}
