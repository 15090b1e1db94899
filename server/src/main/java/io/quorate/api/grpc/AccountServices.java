package io.quorate.api.grpc;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.api.group.GroupContext;
import io.quorate.api.users.AccountChanges;
import io.quorate.api.users.AuthService;
import io.quorate.api.users.MemberRequests;
import io.quorate.api.users.RolesService;
import io.quorate.api.users.RootAccount;
import io.quorate.api.users.UsersService;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.v1.ResponseHeader;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The services for users and roles, which only group 1 has. Runs on the event loop. */
final class AccountServices {

    /** The interval at which a member retries publishing the key that verifies its tokens. */
    private static final long PUBLISH_SECONDS = 1;

    private final ServedGroup first;
    private final GrpcErrors failures;
    private final ClusterSurveyor surveyor;
    private final List<BindableService> services;
    private final RootAccount root;

    AccountServices(
            ServiceContext node,
            ForwardingChannels channels,
            ServedGroup first,
            GroupContext context,
            ClusterSurveyor surveyor) {
        this.first = first;
        this.failures = context.failures();
        this.surveyor = surveyor;
        long clusterId = context.headers().clusterId();
        Supplier<Optional<Channel>> otherLeader =
                () ->
                        node.links()
                                .otherLeader(first.engineView())
                                .flatMap(
                                        leader ->
                                                channels.channelTo(
                                                        leader.id(), leader.address(), clusterId));
        var changes = new AccountChanges(node.loop(), context, node.access());
        root = new RootAccount(node.loop(), node.access(), changes, otherLeader);
        var toLeader = new MemberRequests(node.loop(), node.access(), changes, otherLeader);
        var _ =
                node.loop()
                        .scheduleWithFixedDelay(
                                () -> toLeader.publishKey(() -> {}),
                                PUBLISH_SECONDS,
                                PUBLISH_SECONDS,
                                TimeUnit.SECONDS);
        Supplier<ResponseHeader> header =
                () -> context.headers().ofRead(first.position(), ReplicaInput.ReadLevel.EVENTUAL);
        services =
                List.of(
                        new AuthService(
                                node.access(),
                                changes,
                                toLeader,
                                this::requireClosedPeerPorts,
                                header),
                        new UsersService(changes),
                        new RolesService(changes));
    }

    RootAccount root() {
        return root;
    }

    List<BindableService> all() {
        return services;
    }

    /**
     * Runs {@code then} only if no member accepts plain-text peers from other machines. Anyone who
     * reaches such a peer port can impersonate a member, and so any user.
     */
    private void requireClosedPeerPorts(StreamObserver<?> call, Runnable then) {
        first.requireLeader(failures);
        if (first.state().clusterVersion() < ClusterVersion.WITH_USERS) {
            throw GrpcErrors.unsupported(
                    "users need cluster version "
                            + ClusterVersion.WITH_USERS
                            + ", which comes when all members are"
                            + " upgraded and connected; not done");
        }
        surveyor.survey(
                call,
                survey -> {
                    for (NodeId member : first.engineView().members().ids()) {
                        if (!survey.responders().contains(member))
                            throw unsafe(
                                    member
                                            + " does not answer, so it may take peers"
                                            + " in plain text: start or remove it");
                        if (survey.takesPlainPeers(member))
                            throw unsafe(
                                    member
                                            + " takes peers in plain text beyond"
                                            + " loopback: restart it with --peer-tls only");
                    }
                    then.run();
                });
    }

    private static StatusRuntimeException unsafe(String why) {
        return ApiError.UNFIT_CHANGE.notDone(why);
    }
}
