package io.quorate.client.internal.route;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Failure;
import io.quorate.client.internal.call.GroupHandle;
import io.quorate.client.internal.call.Registration;
import io.quorate.client.internal.call.ResponseHandler;
import io.quorate.client.internal.call.UnaryCall;
import io.quorate.wire.Partitioner;

import java.util.BitSet;
import java.util.Optional;

/**
 * One leg of a call: its attempts at one group. A call that is rerouted to another group gets a new
 * leg.
 *
 * @param registration the client's exactly-once registration with the group, if the call needs one
 * @param deadlineNanos the deadline of the whole call, across all groups that it tries
 * @param router the call that chose this group; empty if the group is certain
 */
public record CallInGroup(
        GroupHandle group,
        Optional<Registration> registration,
        long deadlineNanos,
        Optional<RoutedCall<?>> router) {

    /** The partitions of a call that needs several. */
    public record Spread(int firstGroup, Partitioner partitioner, BitSet partitions) {}

    /** Present if a member must merge the call, which then needs a gRPC call of its own. */
    public Optional<Spread> spread() {
        return router.flatMap(call -> call.spread);
    }

    /** The call's sequence number, in the order that calls began; 0 if it cannot be rerouted. */
    public long turn() {
        return router.isPresent() ? router.get().turn : 0;
    }

    /**
     * Reports that the call failed at this group. Returns whether it is rerouted to another group;
     * if not, the caller must be told of the failure.
     */
    public boolean reroutes(Failure why) {
        return router.isPresent() && router.get().reroutes(why);
    }

    public CallMachine machine(CallKind kind) {
        return new CallMachine(group.routing, kind, deadlineNanos);
    }

    public <Q extends MessageLite, R> UnaryCall<Q, R> call(
            CallKind kind, MethodDescriptor<Q, R> method, Q request, ResponseHandler<R> handler) {
        var call = new UnaryCall<>(group, method, request, machine(kind), handler);
        call.sendDeadlineOf(kind, deadlineNanos);
        return call;
    }

    /** Wraps the caller's handler. If a failed call is rerouted, the caller sees no failure. */
    public <R> ResponseHandler<R> ending(ResponseHandler<R> caller) {
        if (router.isEmpty()) return caller;
        return new ResponseHandler<>() {
            @Override
            public Origin decode(R response) {
                return caller.decode(response);
            }

            @Override
            public void succeeded() {
                caller.succeeded();
            }

            @Override
            public void failed(Failure why) {
                if (!reroutes(why)) caller.failed(why);
            }
        };
    }
}
