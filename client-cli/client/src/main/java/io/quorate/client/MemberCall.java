package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Endpoint;
import io.quorate.wire.MemberHeader;

import java.util.function.Function;

/**
 * A single attempt on a given connection. A header names the target member, so that any other
 * member forwards the call to it.
 */
final class MemberCall<Q extends MessageLite, R, T extends CallResult> extends UnaryCall<Q, R, T> {

    private final MemberLinks.Path path;
    private final String member;

    /**
     * @param member the id of the target member, or {@link MemberLinks#ANY}
     */
    MemberCall(
            GroupLeg leg,
            MemberLinks.Path path,
            String member,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader,
            Completion<? super T> completion) {
        super(
                leg.group(),
                method,
                request,
                CallMachine.askOne(leg.group().routing(), path.endpoint(), leg.deadlineNanos()),
                reader,
                completion);
        this.path = path;
        this.member = member;
    }

    @Override
    Link link(Endpoint to, long nowNanos) {
        return path.link();
    }

    @Override
    Metadata headers(long nowNanos) {
        Metadata headers = super.headers(nowNanos);
        if (!member.equals(MemberLinks.ANY)) headers.put(MemberHeader.KEY, member);
        return headers;
    }
}
