package io.quorate.api.forward;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.peer.LocalNodeInfo;
import io.quorate.v1.ErrorReason;
import io.quorate.wire.MemberHeader;

import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Forwards a call that names another member to that member's peer address. So a client with one
 * address can ask each member for its status or its snapshots. On the loop.
 */
public final class MemberForwarder implements ServerInterceptor {

    private final EventLoop loop;
    private final ForwardingChannels channels;
    private final LocalNodeInfo self;
    private final Supplier<Members> members;
    private final Function<Metadata, GrpcErrors> failures;

    /**
     * @param failures those of the group that a call names; may throw the call's status
     */
    public MemberForwarder(
            EventLoop loop,
            ForwardingChannels channels,
            LocalNodeInfo self,
            Supplier<Members> members,
            Function<Metadata, GrpcErrors> failures) {
        this.loop = loop;
        this.channels = channels;
        this.self = self;
        this.members = members;
        this.failures = failures;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String requested = headers.get(MemberHeader.KEY);
        if (requested == null || requested.equals(self.node().name()))
            return next.startCall(call, headers);
        try {
            return forward(call, requested, failures.apply(headers));
        } catch (StatusRuntimeException refusal) {
            call.close(refusal.getStatus(), refusal.getTrailers());
            return new ServerCall.Listener<>() {};
        }
    }

    private <Q, A> ForwardedCall<Q, A> forward(
            ServerCall<Q, A> call, String requested, GrpcErrors ofGroup) {
        if (!NodeId.isValid(requested)) {
            throw GrpcErrors.invalid("the header quorate-member is not the id of a member");
        }
        if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
            throw GrpcErrors.unsupported("a stream is not forwarded to a given member; not done");
        }
        var member = new NodeId(requested);
        ForwardingChannels.Target target =
                members.get()
                        .find(member)
                        .flatMap(channels::to)
                        .orElseThrow(() -> unreachable(member));
        call.request(1);
        return new ForwardedCall<>(
                loop, call, target, ofGroup, self.clusterId(), () -> unreachable(member));
    }

    private StatusRuntimeException unreachable(NodeId member) {
        return GrpcErrors.status(
                Status.Code.UNAVAILABLE,
                self.node() + " cannot reach " + member + "; not done",
                GrpcErrors.notDone(ErrorReason.MEMBER_UNREACHABLE));
    }
}
