package io.quorate.api.forward;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.wire.MemberHeader;

import java.util.function.Supplier;

/**
 * Forwards a call that names another member to that member's peer address. So a client with one
 * address can ask each member for its status or its snapshots. Runs on the event loop.
 */
public record MemberForwarder(ForwardingChannels channels, NodeId self, Supplier<Members> members) {

    public boolean isForOther(Metadata headers) {
        String requested = headers.get(MemberHeader.KEY);
        return requested != null && !requested.equals(self.name());
    }

    /** Begins to forward a call. Throws the call's status if that cannot be done. */
    public <Q, A> ServerCall.Listener<Q> forward(
            ServerCall<Q, A> call, Metadata headers, GrpcErrors ofGroup) {
        String requested = headers.get(MemberHeader.KEY);
        if (!NodeId.isValid(requested)) {
            throw GrpcErrors.invalid("the header quorate-member is not the id of a member");
        }
        if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
            throw GrpcErrors.unsupported("a stream is not forwarded to a given member; not done");
        }
        var member = new NodeId(requested);
        Supplier<StatusRuntimeException> unreachable =
                () -> ApiError.MEMBER_UNREACHABLE.notDone(self + " cannot reach " + member);
        var target = members.get().find(member).flatMap(channels::to).orElseThrow(unreachable);
        return new ForwardedCall<>(channels, call, new Metadata(), target, ofGroup, unreachable);
    }
}
