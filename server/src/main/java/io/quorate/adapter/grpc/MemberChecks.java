package io.quorate.adapter.grpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.NodeId;
import io.quorate.core.directory.GroupAvailability;
import io.quorate.core.directory.Home;
import io.quorate.core.directory.Impact;
import io.quorate.core.directory.RingAvailability;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.Target;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.Standing;
import io.quorate.v1.CheckResponse;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KeyspaceImpact;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks that a membership change, or stopping some members, leaves every group and ring its quorum. Its methods throw the call's
 * status if the request is invalid. On the loop.
 */
final class MemberChecks {

    private static final Impact UNKNOWN = new Impact(false, "is not open on any member yet");

    private final ServedGroup first;
    private final Holdings holdings;
    private final Surveyor surveyor;
    private final Headers headers;
    private final Failures failures;

    MemberChecks(
            ServedGroup first,
            Holdings holdings,
            Surveyor surveyor,
            Headers headers,
            Failures failures) {
        this.first = first;
        this.holdings = holdings;
        this.surveyor = surveyor;
        this.headers = headers;
        this.failures = failures;
    }

    /**
     * Proposes a change unless it would stop a keyspace outside group 1. Group 1's engine itself decides about its own quorum, and whether the change is valid.
     */
    void guard(MembershipChange change, StreamObserver<?> call, Runnable propose) {
        if (!first.bearings().leads()
                || holdings.directory().homes().isEmpty()
                || !(change.from(members()) instanceof MembershipChange.Aim.At(Target target))) {
            propose.run();
            return;
        }
        judge(
                target,
                call,
                impacts -> {
                    refuseUnsafe(impacts.subList(1, impacts.size()));
                    propose.run();
                });
    }

    private static void refuseUnsafe(List<KeyspaceImpact> impacts) {
        List<KeyspaceImpact> unsafe = impacts.stream().filter(one -> !one.getSafe()).toList();
        if (unsafe.isEmpty()) return;
        throw Failures.status(
                Status.Code.FAILED_PRECONDITION,
                "the keyspace %s %s%s; not done"
                        .formatted(
                                unsafe.getFirst().getKeyspace(),
                                unsafe.getFirst().getReason(),
                                unsafe.size() == 1
                                        ? ""
                                        : "; other keyspaces at risk: " + (unsafe.size() - 1)),
                Failures.notDone(ErrorReason.WOULD_LOSE_QUORUM));
    }

    void checkChange(MembershipChange change, StreamObserver<CheckResponse> call) {
        requireLeader();
        switch (change.from(members())) {
            case MembershipChange.Aim.At(Target target) ->
                    judge(target, call, impacts -> respond(call, impacts));
            case MembershipChange.Aim.Unfit(Refusal why) ->
                    throw failures.of(new Failure.UnfitChange((Refusal.UnfitChange) why));
        }
    }

    private void judge(Target target, StreamObserver<?> call, Consumer<List<KeyspaceImpact>> then) {
        Target before = members().target();
        surveyor.survey(
                call,
                survey -> {
                    requireLeader();
                    Members cluster = members();
                    if (!cluster.target().equals(before))
                        throw failures.of(new Failure.ChangeInProgress());
                    then.accept(
                            impacts(
                                    survey,
                                    group -> group.ofChange(cluster, target),
                                    ring -> ring.ofChange(cluster, target, holdings.zones())));
                });
    }

    private void requireLeader() {
        if (!first.bearings().leads())
            throw failures.of(new Failure.NotLeader(first.bearings().leader()));
    }

    void checkStop(Set<NodeId> stopped, NodeId self, StreamObserver<CheckResponse> call) {
        surveyor.survey(
                call,
                survey -> {
                    // Otherwise this node may not know all keyspaces and members.
                    boolean isCurrent =
                            survey.hasCaughtUp(self, GroupId.FIRST) && !members().isEmpty();
                    if (!isCurrent) throw behind();
                    stopped.forEach(this::requireKnown);
                    respond(
                            call,
                            impacts(
                                    survey,
                                    group -> group.ofStop(stopped),
                                    ring -> ring.ofStop(stopped)));
                });
    }

    private static StatusRuntimeException behind() {
        return Failures.status(
                Status.Code.UNAVAILABLE,
                "this member has not caught up, and may not know all keyspaces; not done",
                Failures.notDone(ErrorReason.NOT_CONFIRMED));
    }

    private void requireKnown(NodeId node) {
        if (members().find(node).isPresent() || members().isRemoved(node)) return;
        var problem = Refusal.UnfitChange.Problem.NOT_A_MEMBER;
        throw failures.of(
                new Failure.UnfitChange(new Refusal.UnfitChange(problem, Optional.of(node))));
    }

    private Members members() {
        return first.bearings().members();
    }

    /** Group 1 comes first. */
    private List<KeyspaceImpact> impacts(
            Survey survey,
            Function<GroupAvailability, Impact> onGroup,
            Function<RingAvailability, Impact> onRing) {
        Function<GroupId, Impact> ofGroup = id -> survey.of(id).map(onGroup).orElse(UNKNOWN);
        List<KeyspaceImpact> impacts = new ArrayList<>();
        impacts.add(described(GroupId.FIRST, "", ofGroup.apply(GroupId.FIRST)));
        for (Home home : holdings.directory().homes()) {
            Impact impact =
                    home.ring()
                            .map(ring -> onRing.apply(survey.of(home.group(), ring)))
                            .orElseGet(() -> ofGroup.apply(home.group()));
            impacts.add(described(home.group(), home.keyspace().name(), impact));
        }
        return impacts;
    }

    private static KeyspaceImpact described(GroupId group, String keyspace, Impact impact) {
        return KeyspaceImpact.newBuilder()
                .setGroup(group.value())
                .setKeyspace(keyspace)
                .setSafe(impact.isSafe())
                .setReason(impact.reason())
                .build();
    }

    private void respond(StreamObserver<CheckResponse> call, List<KeyspaceImpact> impacts) {
        Standing standing = Standing.of(first.bearings().round(), first.state());
        Answers.send(
                call,
                CheckResponse.newBuilder()
                        .setHeader(headers.ofRead(standing, Arrival.Level.EVENTUAL))
                        .addAllImpacts(impacts)
                        .build());
    }
}
