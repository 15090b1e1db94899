package io.quorate.auth.audit;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** The state shared by all audited calls of a node. Used on the event loop. */
public final class AuditLog {

    /**
     * The limit on the heap used to remember operations whose audit lines are not written yet. It
     * applies to pipelines (streaming RPCs that carry batches of operations). An operation is
     * logged only when its result arrives, and a follower that forwards a pipeline can receive many
     * operations before the first result. Operations beyond the limit get no audit line, and are
     * counted as lost lines.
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
