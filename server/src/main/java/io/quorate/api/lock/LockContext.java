package io.quorate.api.lock;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.auth.Permit;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.watch.WatchHub;
import io.quorate.v1.Fence;
import io.quorate.v1.ResponseHeader;

import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/** What the lock and election services depend on. {@code clock} gives monotonic nanoseconds. */
public record LockContext(GroupContext group, WatchHub hub, LongSupplier clock) {

    /**
     * Removes an entry from a lock's queue, and responds to the client.
     *
     * @param response builds the response, given its header and whether the entry existed
     */
    <R> void dequeue(
            Fence place,
            StreamObserver<R> responses,
            BiFunction<ResponseHeader, Boolean, R> response) {
        Permit permit = Permit.ofCall().forLock();
        BiFunction<Outcome, ReplicaPosition, R> respond =
                (done, at) -> response.apply(header(done, at), LockCommands.dequeued(done));
        IntConsumer submit =
                keyspace -> {
                    Command command = LockCommands.dequeue(keyspace, place);
                    group.writes().command(permit, command, responses, respond);
                };
        group.names().resolve(place.getKeyspace(), responses, submit);
    }

    /** The response header for a command that may have changed a lock's queue of waiters. */
    ResponseHeader header(Outcome outcome, ReplicaPosition position) {
        return group.headers().ofChange(position, LockCommands.txn(outcome).revision());
    }

    /** Runs a task on the loop. Any thread may call this. */
    void onLoop(StreamObserver<?> call, Runnable what) {
        group.read(ReplicaInput.ReadLevel.EVENTUAL, call, (_, _) -> what.run());
    }
}
