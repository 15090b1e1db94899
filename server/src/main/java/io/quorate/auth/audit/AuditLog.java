package io.quorate.auth.audit;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** The state shared by all audited calls of a node. Used on the event loop. */
public final class AuditLog {

    /**
     * The heap limit for operations that wait to be written to the audit log. Operations beyond the
     * limit are not logged, and are counted as lost audit lines.
     *
     * <p>Operations wait because each is logged only when its result arrives. They can pile up on a
     * follower that forwards the streaming {@code Pipeline} RPC, because the client can send many
     * batches of operations before the first result.
     */
    private static final long PENDING_BYTES_MAX = 16 << 20;

    private final AuditFile file;
    private final Executor loop;
    private long pendingBytes;

    public AuditLog(AuditFile file, Executor loop) {
        this.file = file;
        this.loop = loop;
    }

    public AuditFile file() {
        return file;
    }

    /** Runs a task on the event loop, in order of submission. Any thread may call this. */
    void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            file.lose(1);
        }
    }

    boolean reserve(int bytes) {
        if (pendingBytes + bytes > PENDING_BYTES_MAX) return false;
        pendingBytes += bytes;
        return true;
    }

    void release(int bytes) {
        pendingBytes -= bytes;
    }
}
