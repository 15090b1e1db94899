package io.quorate.adapter.grpc.lock;

import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.access.KeyspaceNames;
import io.quorate.adapter.grpc.access.ViewReads;
import io.quorate.adapter.grpc.access.Writes;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.state.Interest;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;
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
public record Locking(
        Arrivals arrivals,
        Writes writes,
        ViewReads reads,
        KeyspaceNames names,
        Headers headers,
        Failures failures,
        WatchHub hub,
        LongSupplier clock) {

    long nanoTime() {
        return clock.getAsLong();
    }

    NextChange nextChange(
            Interest interest, long from, long patienceNanos, NextChange.Waiter waiter) {
        return new NextChange(arrivals, hub, interest, from, patienceNanos, waiter);
    }

    /**
     * Gives up a place and responds to the call.
     *
     * @param response makes the response from the header and from whether the place still existed
     */
    <R> void leave(
            Fence place,
            StreamObserver<R> responses,
            BiFunction<ResponseHeader, Boolean, R> response) {
        names.resolve(
                place.getKeyspace(),
                responses,
                keyspace ->
                        writes.command(
                                LockCommands.leave(keyspace, place),
                                responses,
                                (outcome, standing) ->
                                        response.apply(
                                                headers.ofChange(
                                                        standing, LockCommands.revision(outcome)),
                                                LockCommands.left(outcome))));
    }

    /** Runs a task on the loop. Any thread may call this. */
    void onLoop(StreamObserver<?> call, Runnable what) {
        arrivals.post(
                new Arrival.Read(
                        Arrival.Level.EVENTUAL,
                        new ReadAnswer() {
                            @Override
                            public void serve(KeyValueMachine state, Standing standing) {
                                what.run();
                            }

                            @Override
                            public void failed(Failure failure) {
                                Answers.fail(call, failures.of(failure));
                            }
                        }));
    }
}
