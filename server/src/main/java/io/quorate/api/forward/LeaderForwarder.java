package io.quorate.api.forward;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.channel.EventLoop;
import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.Member;
import io.quorate.replica.api.Failure;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.RolesGrpc;
import io.quorate.v1.StandbyGrpc;
import io.quorate.v1.TransactionsGrpc;
import io.quorate.v1.UsersGrpc;
import io.quorate.wire.RedirectHeader;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Forwards to the leader the calls that only the leader accepts. So clients can use the cluster
 * through any member, even if they cannot reach the leader. Clients that look for the leader
 * themselves ask for a refusal instead. On the loop.
 */
public final class LeaderForwarder implements ServerInterceptor {

    private static final Set<String> LEADER_METHODS =
            Stream.<MethodDescriptor<?, ?>>of(
                            KvGrpc.getPutMethod(),
                            KvGrpc.getDeleteMethod(),
                            KvGrpc.getTxnMethod(),
                            KvGrpc.getMultiTxnMethod(),
                            TransactionsGrpc.getPauseMethod(),
                            KvGrpc.getPipelineMethod(),
                            KeyspacesGrpc.getCreateMethod(),
                            KeyspacesGrpc.getCreateInNewGroupMethod(),
                            KeyspacesGrpc.getAlterMethod(),
                            KeyspacesGrpc.getDeleteMethod(),
                            KeyspacesGrpc.getRecoverMethod(),
                            LeasesGrpc.getGrantMethod(),
                            LeasesGrpc.getKeepAliveMethod(),
                            LeasesGrpc.getKeepOnceMethod(),
                            LeasesGrpc.getRevokeMethod(),
                            LeasesGrpc.getTimeToLiveMethod(),
                            LocksGrpc.getLockMethod(),
                            LocksGrpc.getUnlockMethod(),
                            ElectionsGrpc.getCampaignMethod(),
                            ElectionsGrpc.getProclaimMethod(),
                            ElectionsGrpc.getResignMethod(),
                            ClientsGrpc.getRegisterMethod(),
                            ClientsGrpc.getKeepAliveMethod(),
                            ClientsGrpc.getForgetMethod(),
                            HistoryGrpc.getCompactMethod(),
                            HistoryGrpc.getSkipRevisionsMethod(),
                            ClusterGrpc.getAddMembersMethod(),
                            ClusterGrpc.getRemoveMembersMethod(),
                            ClusterGrpc.getReplaceMemberMethod(),
                            ClusterGrpc.getPromoteMembersMethod(),
                            ClusterGrpc.getUpdateMembersMethod(),
                            ClusterGrpc.getCheckChangeMethod(),
                            ClusterGrpc.getSetWriteQuorumMethod(),
                            ClusterGrpc.getTransferLeadershipMethod(),
                            StandbyGrpc.getSwitchoverMethod(),
                            AuthGrpc.getEnableMethod(),
                            AuthGrpc.getDisableMethod(),
                            UsersGrpc.getAddMethod(),
                            UsersGrpc.getDeleteMethod(),
                            UsersGrpc.getSetPasswordMethod(),
                            UsersGrpc.getSignOutMethod(),
                            UsersGrpc.getGrantRoleMethod(),
                            UsersGrpc.getRevokeRoleMethod(),
                            UsersGrpc.getCreateKeyMethod(),
                            UsersGrpc.getDeleteKeyMethod(),
                            UsersGrpc.getRevokeCertificateMethod(),
                            RolesGrpc.getAddMethod(),
                            RolesGrpc.getDeleteMethod(),
                            RolesGrpc.getGrantMethod(),
                            RolesGrpc.getRevokeMethod())
                    .map(MethodDescriptor::getFullMethodName)
                    .collect(Collectors.toUnmodifiableSet());

    private final EventLoop loop;
    private final ForwardingChannels channels;
    private final Supplier<Optional<Member>> otherLeader;
    private final GrpcErrors failures;
    private final long clusterId;
    private final Set<ForwardedCall<?, ?>> streams = new LinkedHashSet<>();
    private boolean isStopping;

    /**
     * @param otherLeader the group's leader, if this node knows one and does not lead itself
     */
    public LeaderForwarder(
            EventLoop loop,
            ForwardingChannels channels,
            Supplier<Optional<Member>> otherLeader,
            GrpcErrors failures,
            long clusterId) {
        this.loop = loop;
        this.channels = channels;
        this.otherLeader = otherLeader;
        this.failures = failures;
        this.clusterId = clusterId;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {

        if (RedirectHeader.isIn(headers) || !needsLeader(call.getMethodDescriptor())) {
            return next.startCall(call, headers);
        }
        if (otherLeader.get().isEmpty()) return next.startCall(call, headers);
        call.request(1);
        return new DeferredListener<>(call, headers, next);
    }

    static boolean needsLeader(MethodDescriptor<?, ?> method) {
        return LEADER_METHODS.contains(method.getFullMethodName());
    }

    /**
     * Forwards no more calls, and ends each stream after the leader's responses to what it has got.
     * A stream would otherwise go on until this node cuts it, with writes in flight.
     */
    public void stop() {
        isStopping = true;
        List.copyOf(streams).forEach(stream -> stream.endEarly(new Failure.ShuttingDown()));
    }

    /** A call that this node serves itself or forwards, once its first message has arrived. */
    private final class DeferredListener<Q, A> extends ServerCall.Listener<Q> {

        private final ServerCall<Q, A> call;
        private final Metadata headers;
        private final ServerCallHandler<Q, A> localHandler;
        private Optional<ServerCall.Listener<Q>> decided = Optional.empty();

        DeferredListener(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> localHandler) {
            this.call = call;
            this.headers = headers;
            this.localHandler = localHandler;
        }

        @Override
        public void onMessage(Q message) {
            if (decided.isEmpty()) decided = Optional.of(decide(message));
            decided.get().onMessage(message);
        }

        private ServerCall.Listener<Q> decide(Q first) {
            if (isStopping || onlyReads(first)) return serveLocally();
            Optional<ForwardingChannels.Target> leader = otherLeader.get().flatMap(channels::to);
            if (leader.isEmpty()) return serveLocally();
            var relay = new ForwardedCall<>(loop, call, leader.get(), failures, clusterId);
            if (!relay.isUnary()) streams.add(relay);
            return relay;
        }

        private ServerCall.Listener<Q> serveLocally() {
            return localHandler.startCall(new PrefetchedCall<>(call), headers);
        }

        @Override
        public void onHalfClose() {
            if (decided.isEmpty()) decided = Optional.of(serveLocally());
            decided.get().onHalfClose();
        }

        @Override
        public void onReady() {
            decided.ifPresent(ServerCall.Listener::onReady);
        }

        @Override
        public void onCancel() {
            decided.ifPresent(streams::remove);
            decided.ifPresent(ServerCall.Listener::onCancel);
        }

        @Override
        public void onComplete() {
            decided.ifPresent(streams::remove);
            decided.ifPresent(ServerCall.Listener::onComplete);
        }
    }

    /** Any member serves the gets of a pipeline, even one that cannot reach the leader. */
    private static boolean onlyReads(Object first) {
        return first instanceof PipelineRequest batch
                && batch.getOperationsList().stream().allMatch(PipelineOperation::hasGet);
    }

    /** A call whose first message was requested before its handler requests any. */
    private static final class PrefetchedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private int ahead = 1;

        PrefetchedCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void request(int messages) {
            int more = messages - ahead;
            ahead = 0;
            if (more > 0) super.request(more);
        }
    }
}
