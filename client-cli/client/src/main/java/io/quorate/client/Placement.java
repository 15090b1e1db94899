package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.v1.CancelMoveRequest;
import io.quorate.v1.ChangeResponse;
import io.quorate.v1.ConfigurePlacementRequest;
import io.quorate.v1.DrainRequest;
import io.quorate.v1.MoveReplicaRequest;
import io.quorate.v1.PlacedGroup;
import io.quorate.v1.PlacementGrpc;
import io.quorate.v1.PlacementMember;
import io.quorate.v1.PlacementStatusRequest;
import io.quorate.v1.PlacementStatusResponse;
import io.quorate.v1.ReplicaMove;
import io.quorate.v1.SetCopiesRequest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Shows and changes where placed groups live. A placed group is on only some of the members, and
 * the cluster moves its replicas by itself. {@link Keyspaces#createPlaced} makes one. A change that
 * cannot be made throws a {@link KvException} with {@code UNFIT_CHANGE}. Thread-safe.
 */
public final class Placement {

    /**
     * A member of the cluster.
     *
     * @param site empty if it is not known
     * @param zone empty if it has none, as is {@code host}
     * @param isVoter whether it votes in group 1
     * @param diskPercent how full its disk is; 0 until it has reported that
     */
    public record Member(
            String id,
            String site,
            String zone,
            String host,
            boolean isUp,
            boolean isVoter,
            boolean isDraining,
            int diskPercent) {}

    /**
     * A move of one replica.
     *
     * @param from empty if the group only gains a replica
     * @param to empty if the group only loses one
     * @param reason one of repair, copies, drain, standby, spread, disk, balance and operator; for
     *     a quorum keyspace, alteration
     * @param stage one of waiting, copying, switching, finished and undone
     * @param copiedBytes the size of the new replica's store
     * @param age for how long the answering member has known the move
     */
    public record Move(
            String from,
            String to,
            String reason,
            boolean isCancelled,
            String stage,
            long copiedBytes,
            Duration age) {}

    /** Why a group needs a move, as in {@link Move}, and why it cannot have one now. */
    public record Obstacle(String reason, String why) {}

    /**
     * A placed group.
     *
     * @param copies how many replicas it should have in each site
     * @param replicas the members that have one, without the target of its move
     * @param learners those of them whose replicas have no vote, as in a standby site
     * @param leader empty if none is known
     */
    public record Group(
            int number,
            String keyspace,
            int copies,
            List<String> replicas,
            List<String> learners,
            String leader,
            long storeBytes,
            Optional<Move> move,
            Optional<Obstacle> obstacle) {

        /** Whether a consensus group has lost all its replicas. */
        public boolean isLost() {
            return replicas.isEmpty();
        }
    }

    /**
     * The placed groups, and the members that can hold them.
     *
     * @param rings the quorum keyspaces, if the cluster uses placement. They have no leader
     * @param voters how many voters the planner keeps in group 1; 0 if the operator does that
     */
    public record Status(
            Header header,
            List<Member> members,
            List<Group> groups,
            List<Group> rings,
            boolean isPaused,
            int voters)
            implements CallResult {

        public Optional<Group> group(int number) {
            return groups.stream().filter(group -> group.number() == number).findAny();
        }

        /** The placed groups, and then the rings. */
        public List<Group> groupsAndRings() {
            return Stream.concat(groups.stream(), rings.stream()).toList();
        }

        /** The groups and rings that have a replica on a member. */
        public List<Group> groupsOn(String member) {
            return groupsAndRings().stream()
                    .filter(group -> group.replicas().contains(member))
                    .toList();
        }
    }

    private final CallFactory calls;

    Placement(KvClient client) {
        calls = client.inGroup(Groups.FIRST).calls;
    }

    /** The placement, with all committed changes. Without a leader of group 1, it may be older. */
    public Status status() {
        var request = PlacementStatusRequest.getDefaultInstance();
        var method = PlacementGrpc.getStatusMethod();
        return calls.request(CallKind.LOCAL_READ, method, request, Placement::read).await();
    }

    /** Begins to move a group's replica. {@link #status} shows when the move has ended. */
    public ChangeResult move(int group, String from, String to) {
        var request = MoveReplicaRequest.newBuilder().setGroup(group).setFrom(from).setTo(to);
        return change(PlacementGrpc.getMoveMethod(), request.build());
    }

    /** Cancels a group's move. If the votes have switched already, it finishes all the same. */
    public ChangeResult cancelMove(int group) {
        var request = CancelMoveRequest.newBuilder().setGroup(group);
        return change(PlacementGrpc.getCancelMoveMethod(), request.build());
    }

    /** Sets how many replicas a group should have. A group on all members becomes a placed one. */
    public ChangeResult setCopies(int group, int copies) {
        var request = SetCopiesRequest.newBuilder().setGroup(group).setCopies(copies);
        return change(PlacementGrpc.getSetCopiesMethod(), request.build());
    }

    /** Begins to move all replicas away from a member, and gives it no new ones. */
    public ChangeResult drain(String member) {
        var request = DrainRequest.newBuilder().setMember(member);
        return change(PlacementGrpc.getDrainMethod(), request.build());
    }

    /** Lets a draining member take replicas again. */
    public ChangeResult cancelDrain(String member) {
        var request = DrainRequest.newBuilder().setMember(member).setCancel(true);
        return change(PlacementGrpc.getDrainMethod(), request.build());
    }

    /** Keeps the planner from beginning or cancelling moves. Open moves go on. */
    public ChangeResult pause() {
        return configure(ConfigurePlacementRequest.newBuilder().setPaused(true));
    }

    /** Ends a pause of the planner. */
    public ChangeResult resume() {
        return configure(ConfigurePlacementRequest.newBuilder().setPaused(false));
    }

    /** Makes the planner keep so many voters in group 1. With 0, only a drain moves a vote. */
    public ChangeResult setVoters(int voters) {
        return configure(ConfigurePlacementRequest.newBuilder().setVoters(voters));
    }

    private ChangeResult configure(ConfigurePlacementRequest.Builder request) {
        return change(PlacementGrpc.getConfigureMethod(), request.build());
    }

    private <Q extends MessageLite> ChangeResult change(
            MethodDescriptor<Q, ChangeResponse> method, Q request) {
        Function<ChangeResponse, ChangeResult> reader =
                response -> new ChangeResult(Wire.header(response.getHeader()));
        return calls.request(CallKind.WRITE_ONCE, method, request, reader).await();
    }

    private static Status read(PlacementStatusResponse response) {
        return new Status(
                Wire.header(response.getHeader()),
                response.getMembersList().stream().map(Placement::read).toList(),
                response.getGroupsList().stream().map(Placement::read).toList(),
                response.getRingsList().stream().map(Placement::read).toList(),
                response.getPaused(),
                response.getVoters());
    }

    private static Member read(PlacementMember member) {
        return new Member(
                member.getId(),
                member.getSite(),
                member.getZone(),
                member.getHost(),
                member.getUp(),
                member.getVoter(),
                member.getDraining(),
                member.getDiskPercent());
    }

    private static Group read(PlacedGroup group) {
        var obstacle = new Obstacle(group.getObstacle().getReason(), group.getObstacle().getWhy());
        return new Group(
                group.getNumber(),
                group.getKeyspace(),
                group.getCopies(),
                List.copyOf(group.getReplicasList()),
                List.copyOf(group.getLearnersList()),
                group.getLeader(),
                group.getStoreBytes(),
                group.hasMove() ? Optional.of(read(group.getMove())) : Optional.empty(),
                group.hasObstacle() ? Optional.of(obstacle) : Optional.empty());
    }

    private static Move read(ReplicaMove move) {
        return new Move(
                move.getFrom(),
                move.getTo(),
                move.getReason(),
                move.getCancelled(),
                move.getStage(),
                move.getCopiedBytes(),
                Duration.ofMillis(move.getAgeMs()));
    }
}
