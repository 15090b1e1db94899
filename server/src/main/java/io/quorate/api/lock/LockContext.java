package io.quorate.api.lock;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.watch.WatchHub;

import java.util.function.LongSupplier;

/** What the lock and election services depend on. {@code clock} gives monotonic nanoseconds. */
public record LockContext(GroupContext group, WatchHub hub, LongSupplier clock) {

    /** Runs a task on the loop. Any thread may call this. */
    void onLoop(StreamObserver<?> call, Runnable what) {
        group.read(ReplicaInput.ReadLevel.EVENTUAL, call, (_, _) -> what.run());
    }
}
