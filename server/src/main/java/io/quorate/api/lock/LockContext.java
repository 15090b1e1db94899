package io.quorate.api.lock;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.WriteSubmitter;
import io.quorate.auth.Permit;
import io.quorate.call.ResponseHeaders;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.watch.WatchHub;
import io.quorate.v1.Fence;
import io.quorate.v1.ResponseHeader;

import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * The dependencies and operations that locks and elections share.
 *
 * @param clock monotonic, in nanoseconds
 */
public record LockContext(GroupContext group, WatchHub hub, LongSupplier clock) {

    long nanoTime() {
        return clock.getAsLong();
    }

    /**
     * Removes a queue entry and responds to the call.
     *
     * @param response makes the response from the header and from whether the entry still existed
     */
    <R> void dequeue(
            Fence place,
            StreamObserver<R> responses,
            BiFunction<ResponseHeader, Boolean, R> response) {
        Permit permit = Permit.ofCall().forLock();
        WriteSubmitter writes = group.writes();
        ResponseHeaders headers = group.headers();
        KeyspaceResolver names = group.names();
        names.resolve(
                place.getKeyspace(),
                responses,
                keyspace ->
                        writes.command(
                                permit,
                                LockCommands.dequeue(keyspace, place),
                                responses,
                                (outcome, position) ->
                                        response.apply(
                                                headers.ofChange(
                                                        position, LockCommands.revision(outcome)),
                                                LockCommands.dequeued(outcome))));
    }

    /** Runs a task on the loop. Any thread may call this. */
    void onLoop(StreamObserver<?> call, Runnable what) {
        var callback = ReadCallback.of((_, _) -> what.run(), group.failures().failing(call));
        group.mailbox().post(new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, callback));
    }
}
