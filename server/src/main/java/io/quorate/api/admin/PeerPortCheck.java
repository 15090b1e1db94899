package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.users.AuthService;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;

/**
 * Refuses to turn authentication on while any member's peer port has no TLS and is open to other
 * machines. Anyone who reaches such a port could impersonate a member, and thereby any user. Runs
 * on the event loop.
 */
public record PeerPortCheck(ServedGroup first, GrpcErrors failures, ClusterSurveyor surveyor)
        implements AuthService.Precondition {

    @Override
    public void require(StreamObserver<?> call, Runnable then) {
        first.requireLeader(failures);
        if (first.state().clusterVersion() < ClusterVersion.WITH_USERS) {
            throw GrpcErrors.unsupported(
                    "users need cluster version "
                            + ClusterVersion.WITH_USERS
                            + ", which comes when all members are upgraded and connected;"
                            + " not done");
        }
        surveyor.survey(
                call,
                survey -> {
                    first.engineView().members().ids().forEach(member -> check(member, survey));
                    then.run();
                });
    }

    private static void check(NodeId member, ClusterSurvey survey) {
        if (!survey.responders().contains(member))
            throw ApiError.UNFIT_CHANGE.notDone(
                    member
                            + " does not answer, so it may take peers in plain text:"
                            + " start or remove it");
        if (survey.takesPlainPeers(member))
            throw ApiError.UNFIT_CHANGE.notDone(
                    member
                            + " takes peers in plain text beyond loopback:"
                            + " restart it with --peer-tls only");
    }
}
