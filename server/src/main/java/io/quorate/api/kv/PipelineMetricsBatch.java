package io.quorate.api.kv;

import io.quorate.call.CallListener;
import io.quorate.call.CallListener.Kind;

/**
 * Collects the operations of a pipeline that complete together, for the metrics. The first
 * operation of each kind has waited longest, and only its time is reported, so the clock is read
 * once for all.
 */
final class PipelineMetricsBatch {

    private int reads;
    private int writes;
    private long firstReadNanos;
    private long firstWriteNanos;

    /** Adds the next operation, in the order sent. */
    void add(PipelineStep step) {
        switch (step.effect()) {
            case READS -> {
                if (reads++ == 0) firstReadNanos = step.arrivedNanos();
            }
            case WRITES -> {
                if (writes++ == 0) firstWriteNanos = step.arrivedNanos();
            }
            case NONE -> {}
        }
    }

    /** Reports all collected operations. */
    void report(CallListener calls) {
        if (reads + writes == 0) return;
        long now = System.nanoTime();
        if (reads > 0) calls.pipelined(Kind.READ, reads, now - firstReadNanos);
        if (writes > 0) calls.pipelined(Kind.WRITE, writes, now - firstWriteNanos);
    }
}
