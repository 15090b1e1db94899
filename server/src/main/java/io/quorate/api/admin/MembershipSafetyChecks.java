package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.directory.AvailabilityImpact;
import io.quorate.core.directory.GroupAvailability;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.RingAvailability;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.TargetMembership;
import io.quorate.replica.api.Failure;
import io.quorate.transport.Responses;
import io.quorate.v1.CheckResponse;
import io.quorate.v1.KeyspaceImpact;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks that every group and quorum keyspace keeps its quorum after a membership change, or after
 * some members stop. Methods throw a gRPC error for an invalid request. Runs on the event loop.
 */
record MembershipSafetyChecks(
        GroupContext context,
        ServedGroup first,
        LocalGroups localGroups,
        ClusterSurveyor surveyor) {

    private static final AvailabilityImpact UNKNOWN =
            new AvailabilityImpact(false, "is not open on any member yet");

    /**
     * Proposes a membership change, unless the change would make a keyspace unavailable.
     *
     * <p>This method does not check the keyspaces of group 1, the consensus group that stores the
     * membership. Group 1 protects itself: its consensus engine rejects a change that is invalid or
     * would cost the group its quorum.
     */
    void guard(MembershipChange change, StreamObserver<?> call, Runnable propose) {
        requireReadable(change);
        if (!first.engineView().leads()
                || localGroups.directory().locations().isEmpty()
                || !(change.from(members())
                        instanceof MembershipChange.Result.Valid(TargetMembership target))) {
            propose.run();
            return;
        }
        evaluate(
                target,
                call,
                impacts -> {
                    refuseUnsafe(impacts.subList(1, impacts.size()));
                    propose.run();
                });
    }

    private void requireReadable(MembershipChange change) {
        if (first.state().clusterVersion() < ClusterVersion.WITH_PLACEMENT
                && change.from(members())
                        instanceof MembershipChange.Result.Valid(TargetMembership target)
                && members().towards(target).members().size()
                        > Math.max(
                                members().members().size(), Members.MEMBERS_OF_OLD_RELEASES_MAX)) {
            String feature =
                    "a cluster of over " + Members.MEMBERS_OF_OLD_RELEASES_MAX + " members";
            throw GrpcErrors.unsupported(
                    ClusterVersion.neededFor(feature, ClusterVersion.WITH_PLACEMENT)
                            + "; not done");
        }
    }

    private static void refuseUnsafe(List<KeyspaceImpact> impacts) {
        List<KeyspaceImpact> unsafe = impacts.stream().filter(impact -> !impact.getSafe()).toList();
        if (unsafe.isEmpty()) return;
        KeyspaceImpact named = unsafe.getFirst();
        String others =
                unsafe.size() == 1 ? "" : "; other keyspaces at risk: " + (unsafe.size() - 1);
        throw ApiError.WOULD_LOSE_QUORUM.notDone(
                "the keyspace " + named.getKeyspace() + " " + named.getReason() + others);
    }

    void checkChange(MembershipChange change, StreamObserver<CheckResponse> call) {
        first.requireLeader(context.failures());
        switch (change.from(members())) {
            case MembershipChange.Result.Valid(TargetMembership target) ->
                    evaluate(target, call, impacts -> respond(call, impacts));
            case MembershipChange.Result.Invalid(Refusal why) ->
                    throw context.failures()
                            .of(new Failure.InvalidChange((Refusal.InvalidChange) why));
        }
    }

    private void evaluate(
            TargetMembership target, StreamObserver<?> call, Consumer<List<KeyspaceImpact>> then) {
        TargetMembership before = members().target();
        surveyor.survey(
                call,
                survey -> {
                    first.requireLeader(context.failures());
                    Members cluster = members();
                    if (!cluster.target().equals(before))
                        throw context.failures().of(new Failure.ChangeInProgress());
                    then.accept(
                            impacts(
                                    survey,
                                    (id, group) ->
                                            localGroups
                                                    .directory()
                                                    .replicasOf(id)
                                                    .map(set ->
                                                            group.ofChange(set, cluster, target))
                                                    .orElseGet(
                                                            () -> group.ofChange(cluster, target)),
                                    ring ->
                                            ring.ofChange(
                                                    cluster,
                                                    target,
                                                    localGroups.zones(),
                                                    localGroups.directory().usesPlacement())));
                });
    }

    void checkStop(Set<NodeId> stopped, NodeId self, StreamObserver<CheckResponse> call) {
        surveyor.survey(call, survey -> respond(call, impactsOfStop(stopped, self, survey)));
    }

    private List<KeyspaceImpact> impactsOfStop(
            Set<NodeId> stopped, NodeId self, ClusterSurvey survey) {
        if (!survey.hasCaughtUp(self, GroupId.FIRST) || members().isEmpty())
            throw ApiError.NOT_CONFIRMED.notDone(
                    "this member has not caught up, and may not know all keyspaces");
        stopped.forEach(this::requireKnown);
        Optional<String> whyStops = localGroups.standby().status().whyStopsWithout(stopped);
        Optional<AvailabilityImpact> timeout =
                whyStops.map(why -> new AvailabilityImpact(false, why));
        return impacts(
                survey,
                (_, group) -> timeout.orElseGet(() -> group.ofStop(stopped)),
                ring -> ring.ofStop(stopped));
    }

    private void requireKnown(NodeId node) {
        if (members().find(node).isPresent() || members().isRemoved(node)) return;
        var problem = Refusal.InvalidChange.Problem.NOT_A_MEMBER;
        var refusal = new Refusal.InvalidChange(problem, Optional.of(node));
        throw context.failures().of(new Failure.InvalidChange(refusal));
    }

    private Members members() {
        return first.engineView().members();
    }

    /**
     * The effect on the availability of each consensus group and each quorum keyspace. The first
     * element is for group 1, which stores the cluster's metadata.
     */
    private List<KeyspaceImpact> impacts(
            ClusterSurvey survey,
            BiFunction<GroupId, GroupAvailability, AvailabilityImpact> onGroup,
            Function<RingAvailability, AvailabilityImpact> onRing) {
        Function<GroupId, AvailabilityImpact> ofGroup =
                id ->
                        survey.of(id)
                                .or(() ->
                                        localGroups
                                                .directory()
                                                .replicasOf(id)
                                                .map(survey::ofSilent))
                                .map(group -> onGroup.apply(id, group))
                                .orElse(UNKNOWN);
        List<KeyspaceImpact> impacts = new ArrayList<>();
        impacts.add(toWire(GroupId.FIRST, "", ofGroup.apply(GroupId.FIRST)));
        for (KeyspaceLocation home : localGroups.directory().locations()) {
            AvailabilityImpact impact =
                    home.ring()
                            .map(ring -> survey.of(home.group(), ring, ringPeers(home.group())))
                            .map(onRing)
                            .orElseGet(() -> ofGroup.apply(home.group()));
            impacts.add(toWire(home.group(), home.keyspace().name(), impact));
        }
        return impacts;
    }

    private List<RingStatus.Peer> ringPeers(GroupId id) {
        return localGroups.rings().get().stream()
                .filter(ring -> ring.id().equals(id))
                .flatMap(ring -> ring.status().get().peers().stream())
                .toList();
    }

    private static KeyspaceImpact toWire(
            GroupId group, String keyspace, AvailabilityImpact impact) {
        return KeyspaceImpact.newBuilder()
                .setGroup(group.value())
                .setKeyspace(keyspace)
                .setSafe(impact.isSafe())
                .setReason(impact.reason())
                .build();
    }

    private void respond(StreamObserver<CheckResponse> call, List<KeyspaceImpact> impacts) {
        var response = CheckResponse.newBuilder().setHeader(first.header(context.headers()));
        Responses.send(call, response.addAllImpacts(impacts).build());
    }
}
