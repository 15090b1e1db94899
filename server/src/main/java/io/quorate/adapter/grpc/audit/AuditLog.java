package io.quorate.adapter.grpc.audit;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** What the audited calls of a node share. On the loop. */
public final class AuditLog {

    /**
     * The heap for operations of pipelines that wait for their results. A follower that forwards
     * them reads far ahead. Operations beyond it get no line, and count as lost.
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

    /** Any thread may call this. Tasks keep their order. */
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
