package io.quorate.deploy;

import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.core.Reason;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Makes keyspaces with groups of their own. */
public final class OwnGroup {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private OwnGroup() {}

    /**
     * Returns a client of the new keyspace. Waits until a new cluster has agreed on its version.
     */
    public static KvClient create(KvClient patient, String name) {
        return create(patient, name, "");
    }

    /** The same with the engine that group 1 does not have. */
    static KvClient createWithOtherEngine(KvClient patient, String name) {
        return create(patient, name, Distribution.engine().equals("raft") ? "paxos" : "raft");
    }

    private static KvClient create(KvClient patient, String name, String engine) {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            try {
                patient.keyspaces().createInNewGroup(name, KeyspaceLimits.NONE, engine);
                return patient.keyspace(name);
            } catch (KvException why) {
                if (why.reason() == Reason.KEYSPACE_EXISTS) return patient.keyspace(name);
                boolean mayPass = why.reason() == Reason.UNSUPPORTED || why.reason().mayPass();
                if (!mayPass || System.nanoTime() - end > 0) throw why;
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }
}
