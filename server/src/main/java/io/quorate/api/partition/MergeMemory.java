package io.quorate.api.partition;

import io.quorate.call.GrpcErrors;
import io.quorate.replica.api.Failure;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;

/**
 * The memory in which this node merges ranges. Owned by the event loop.
 *
 * @param free in MiB
 * @param keysRead counts the keys that were read into it; any thread may read the count
 */
record MergeMemory(Semaphore free, LongAdder keysRead, GrpcErrors errors) {

    /** Takes memory, or throws a gRPC error. */
    void take(int mebibytes) {
        if (!free.tryAcquire(mebibytes))
            throw errors.of(new Failure.Overloaded("ranges across partitions"));
    }
}
