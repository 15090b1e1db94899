package io.quorate.api.kv;

import io.quorate.call.CallListener;
import io.quorate.call.CallListener.Kind;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResult;

import java.util.function.ObjLongConsumer;

/**
 * Sends the results for one batch of operations in the streaming Pipeline RPC, and records the
 * operations in the metrics.
 *
 * <p>To avoid reading the clock for every operation, only two latencies are recorded per batch:
 * those of the first read and of the first write, which have waited longest.
 */
public final class PipelineResponder {

    /** A response is sent as soon as it has this many bytes. */
    private static final int RESPONSE_BYTES = 1 << 20;

    private final ObjLongConsumer<PipelineResponse> send;
    private final PipelineResponse.Builder response = PipelineResponse.newBuilder();
    private long bytes;
    private int reads;
    private int writes;
    private long firstReadNanos;
    private long firstWriteNanos;

    /** {@code send} sends a response. Its second argument is the size of the results, in bytes. */
    public PipelineResponder(ObjLongConsumer<PipelineResponse> send) {
        this.send = send;
    }

    /** Counts one operation of this batch for the metrics. */
    public void count(Kind kind, long arrivedNanos) {
        if (kind == Kind.READ && reads++ == 0) firstReadNanos = arrivedNanos;
        if (kind == Kind.WRITE && writes++ == 0) firstWriteNanos = arrivedNanos;
    }

    /** Adds the next result, in the order in which the client sent the operations. */
    public void add(PipelineResult result) {
        response.addResults(result);
        bytes += result.getSerializedSize();
        if (bytes >= RESPONSE_BYTES) flush();
    }

    private void flush() {
        send.accept(response.build(), bytes);
        response.clear();
        bytes = 0;
    }

    /** Sends the remaining results, and reports the numbers of reads and writes to the listener. */
    public void finish(CallListener calls) {
        if (response.getResultsCount() > 0) flush();
        long now = System.nanoTime();
        if (reads > 0) calls.pipelined(Kind.READ, reads, now - firstReadNanos);
        if (writes > 0) calls.pipelined(Kind.WRITE, writes, now - firstWriteNanos);
    }
}
