package io.quorate.call;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Status;

import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Limits;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Refusal;
import io.quorate.peer.PeerDirectory;
import io.quorate.replica.api.Failure;
import io.quorate.replica.watch.WatchEnd;
import io.quorate.transport.Responses;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.LeaderHint;

import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/** Translates failures, such as overload or no leader, to gRPC statuses with typed details. */
public record GrpcErrors(PeerDirectory directory, GroupId group) {

    /** How long a client should wait after it met a full queue or no leader, in milliseconds. */
    public static final long RETRY_AFTER_MS = 20;

    private static final String WATCHES = "watches";

    /** The longest message of a status, because headers have only 8 KiB. */
    private static final int MESSAGE_CHARACTERS_MAX = 400;

    /** Translates failures to gRPC errors for group 1 (the default) and for node-wide calls. */
    public GrpcErrors(PeerDirectory directory) {
        this(directory, GroupId.FIRST);
    }

    /** Throws a gRPC error unless the call is for group 1. */
    public void requireFirstGroup() {
        if (!group.isFirst()) throw unsupported("only group 1 takes this request; not done");
    }

    private String ofGroup() {
        return group.isFirst() ? "" : " of group " + group.value();
    }

    public StatusRuntimeException of(Failure failure) {
        return switch (failure) {
            case Failure.NotLeader notLeader -> notLeader(notLeader.leader());
            case Failure.Overloaded overloaded ->
                    ApiError.OVERLOADED.exception(
                            overloaded.equals(Failure.Overloaded.BACKUP)
                                    ? "transactions across groups pause for a backup; not done"
                                    : overloaded(overloaded.queue()));
            case Failure.OutOfOrder _ ->
                    status(
                            Code.ABORTED,
                            "an earlier operation, which has to take effect first, was not done;"
                                    + " not done",
                            ApiError.OVERLOADED.detail());
            case Failure.KeyLocked _ -> keyLocked();
            case Failure.NoState _ ->
                    ApiError.BEHIND.notDone(
                            "this member has no data yet, and waits for the others to send or"
                                    + " confirm it");
            case Failure.DiskStalled _ ->
                    ApiError.NOT_CONFIRMED.notDone(
                            "this member's disk hangs, so it cannot catch up");
            case Failure.ReservedLease _ ->
                    invalid("the id of a lease that clients use is less than 2^62");
            case Failure.KeyspaceLoading _ -> KeyspaceErrors.loading();
            case Failure.VersionTooOld _ ->
                    ApiError.NOT_CONFIRMED.exception(
                            "bulk deletes, writes of more than 1 MiB and leases of more than 30"
                                    + " days need cluster version "
                                    + ClusterVersion.WITH_HIGHER_LIMITS
                                    + ": finish the upgrade; not done",
                            detail -> detail.setRetryAfterMs(RETRY_AFTER_MS));
            case Failure.NotConfirmed _ ->
                    ApiError.NOT_CONFIRMED.notDone(
                            "no majority"
                                    + ofGroup()
                                    + " confirmed in time that the answer would be current");
            case Failure.FutureRevision(long revision, long newest) ->
                    futureRevision(revision, newest);
            case Failure.Compacted(long revision, long compacted) ->
                    compacted("revision " + revision + " was compacted away", compacted);
            case Failure.Behind behind -> behind(behind);
            case Failure.OtherEpoch other ->
                    otherEpoch(other.floor().epoch(), other.here().epoch());
            case Failure.FutureFloor future ->
                    ApiError.FUTURE_FLOOR.exception(
                            "the session's token contains "
                                    + future.floor()
                                    + ", and the cluster has only reached "
                                    + future.here()
                                    + ": begin a new session");
            case Failure.NoSpace _ -> ApiError.NO_SPACE.notDone("the leader's disk is full");
            case Failure.StateCorrupt _ ->
                    ApiError.STATE_UNSOUND.notDone(
                            "this member's data is wrong and is being replaced:"
                                    + " ask another member");
            case Failure.StatesDiverged _ ->
                    ApiError.STATES_DIVIDED.notDone(
                            "the members' states differ, and no majority agrees on one, so the"
                                    + " cluster takes no writes: see 'kvctl digest'");
            case Failure.DiskLost(NodeId by) ->
                    ApiError.NO_LEADER.notDone(
                            "this member has lost its data directory ("
                                    + by
                                    + " knows it by another one), and takes no part in the cluster:"
                                    + " replace it with 'kvctl member replace "
                                    + directory.self()
                                    + " NEW-NAME=HOST:PORT'");
            case Failure.Fenced(String why) -> ApiError.NO_LEADER.notDone("this member " + why);
            case Failure.ShuttingDown _ ->
                    ApiError.SHUTTING_DOWN.notDone("this member is stopping");
            case Failure.ChangeInProgress _ ->
                    ApiError.CHANGE_IN_PROGRESS.notDone(
                            "an earlier change of the members or of the leader is still under way");
            case Failure.WouldLoseQuorum _ ->
                    ApiError.WOULD_LOSE_QUORUM.notDone(
                            "too few of the voters that would remain are up and have caught up,"
                                    + " so the cluster could take no more writes, or elect no"
                                    + " leader");
            case Failure.WouldLoseHealthyMajority _ ->
                    ApiError.WOULD_LOSE_SOUND_MAJORITY.notDone(
                            "too few of the voters that would remain have a sound state, so damaged"
                                    + " members could not be repaired");
            case Failure.InvalidChange invalid ->
                    ApiError.UNFIT_CHANGE.notDone(describe(invalid.refusal()));
            case Failure.UnhealthyTransferee(var member, var health) ->
                    ApiError.NOT_HANDED_OVER.exception(
                            member.node() + " " + health.predicate() + ", so it cannot lead now");
            case Failure.TransferTimedOut _ ->
                    ApiError.NOT_HANDED_OVER.exception(
                            "the leader could not hand over its leadership in time; 'kvctl status'"
                                    + " names the current leader");
            case Failure.OutcomeUnknown unknown ->
                    ApiError.OUTCOME_UNKNOWN.exception(
                            "outcome unknown: "
                                    + unknown.why()
                                    + (group.isFirst() ? "" : ", in group " + group.value()));
        };
    }

    /** A callback that ends this call with the error for a failure. */
    public Consumer<Failure> failing(StreamObserver<?> call) {
        return failure -> Responses.fail(call, of(failure));
    }

    /** The error for a locked key. Its reason is OVERLOADED, which all client releases retry. */
    static StatusRuntimeException keyLocked() {
        return ApiError.OVERLOADED.exception(
                "a transaction across groups has locked a key:"
                        + " see 'kvctl transactions list'; not done",
                detail -> detail.setKeyLocked(true));
    }

    static StatusRuntimeException compacted(String gone, long floor) {
        return ApiError.COMPACTED.exception(
                gone + "; the first revision that is left is " + floor,
                detail -> detail.setCompactedRevision(floor));
    }

    static StatusRuntimeException futureRevision(long revision, long newest) {
        return ApiError.FUTURE_REVISION.exception(
                "revision " + revision + " does not exist yet; the newest is " + newest);
    }

    public static StatusRuntimeException tooMuchToSort() {
        return ApiError.TOO_LARGE.exception(
                "the range takes more than "
                        + Limits.SORTED_BYTES_MAX
                        + " bytes to sort; set a limit, ask for fewer keys, or leave out the"
                        + " values");
    }

    public StatusRuntimeException of(WatchEnd end) {
        return switch (end) {
            case WatchEnd.Compacted(long from, long compacted) ->
                    of(new Failure.Compacted(from, compacted));
            case WatchEnd.KeyspaceDeleted() -> KeyspaceErrors.deleted();
            case WatchEnd.Forbidden(Access why) -> AccessErrors.of(why);
            case WatchEnd.NoLeader() -> of(new Failure.NotLeader(Optional.empty()));
            case WatchEnd.TooMany() -> of(new Failure.Overloaded(WATCHES));
            case WatchEnd.Corrupt() -> of(new Failure.StateCorrupt());
            case WatchEnd.Stopping() ->
                    group.isFirst()
                            ? of(new Failure.ShuttingDown())
                            : ApiError.SHUTTING_DOWN.notDone(
                                    "this member is stopping, or no longer holds the keyspace");
        };
    }

    private static String describe(Refusal.InvalidChange invalid) {
        String node = invalid.node().map(NodeId::node).map(NodeId::name).orElse("");
        return switch (invalid.problem()) {
            case NOT_A_MEMBER -> node + " is not a member";
            case ALREADY_A_MEMBER -> node + " is already a member";
            case ALREADY_A_VOTER -> node + " is already a voter, or is being promoted";
            case NOT_A_VOTER -> node + " is a learner and cannot lead";
            case VOTER_AND_LEARNER -> node + " cannot be both voter and learner";
            case ID_WAS_REMOVED ->
                    node + " was removed, and no id can be used again: choose a new one";
            case ADDRESS_IS_TAKEN -> "another member has the address of " + node;
            case BAD_ADDRESS -> "the address of " + node + " is invalid";
            case NO_VOTER_LEFT -> "no voter would be left";
            case TOO_MANY_MEMBERS -> "a cluster has at most " + Members.MEMBERS_MAX + " members";
            case BAD_WRITE_QUORUM -> "a write quorum is from 2 to a majority of the voters";
            case QUORUMS_ARE_FIXED -> "this group's engine always writes to a majority";
            case CHANGES_NOTHING -> "this would change nothing";
        };
    }

    public static StatusRuntimeException invalid(String why) {
        return ApiError.INVALID.exception(why);
    }

    public static StatusRuntimeException unsupported(String what) {
        return ApiError.UNSUPPORTED.exception(what);
    }

    static StatusRuntimeException otherEpoch(long ofToken, long here) {
        if (ofToken == here)
            return ApiError.OTHER_EPOCH.exception(
                    "the session's token is from before the keyspace was lost and began"
                            + " again: begin a new session");
        return ApiError.OTHER_EPOCH.exception(
                "the session's token belongs to epoch "
                        + ofToken
                        + ", and the cluster is in epoch "
                        + here
                        + ", because it was restored from a snapshot or recovered from a sole"
                        + " survivor, or a standby site was promoted: begin a new session");
    }

    /**
     * The error for a client whose epoch is later than this member's. The epoch rises at each
     * restore or failover to a standby site. So this member either lags, or is in a site that was
     * replaced. Another member may be able to serve the client.
     */
    public static StatusRuntimeException epochNotReached(long epoch) {
        return ApiError.NO_LEADER.notDone(
                "this member has not reached epoch " + epoch + ", which the client has seen");
    }

    private StatusRuntimeException notLeader(Optional<NodeId> leader) {
        if (leader.isEmpty()) {
            return ApiError.NO_LEADER.notDone("this member knows no leader" + ofGroup());
        }
        NodeId node = leader.get().node();
        return ApiError.NOT_LEADER.exception(
                "this member is not the leader" + ofGroup() + ", " + node + " is; not done",
                detail -> detail.setLeader(hint(node)));
    }

    /** Sends a client to this placed group's leader, and to a replica for reads that need none. */
    public StatusRuntimeException redirect(NodeId leader, NodeId nearest) {
        StatusRuntimeException redirect = notLeader(Optional.of(leader));
        String address = directory.clientAddress(nearest).orElse("");
        return withDetail(redirect, detail(redirect).toBuilder().setNearestReplica(address));
    }

    /** The error for a call that only a node with a replica of this placed group can serve. */
    public StatusRuntimeException noReplica(Collection<NodeId> nodes) {
        return ApiError.NO_LEADER.notDone(
                "this member has no replica" + ofGroup() + ", which is on " + NodeId.join(nodes));
    }

    /** The error for a call that this member could not pass on to a replica of a placed group. */
    public StatusRuntimeException unreachable(Collection<NodeId> nodes) {
        return ApiError.NO_LEADER.notDone(
                "this member got no answer from a replica"
                        + ofGroup()
                        + ", which is on "
                        + NodeId.join(nodes));
    }

    /** The error for a call that names a member to which this node cannot forward it. */
    public static StatusRuntimeException memberUnreachable(NodeId self, NodeId member) {
        return ApiError.MEMBER_UNREACHABLE.notDone(self + " cannot reach " + member);
    }

    private LeaderHint hint(NodeId node) {
        return LeaderHint.newBuilder()
                .setNode(node.name())
                .setClientAddress(directory.clientAddress(node).orElse(""))
                .setClusterId(directory.clusterId())
                .setGroup(ResponseHeaders.onWire(group))
                .build();
    }

    /**
     * The error that this member returns when it lags behind the client's session. If another
     * member is known to have caught up, the error points the client there, and has no retry delay.
     */
    private StatusRuntimeException behind(Failure.Behind behind) {
        var detail = ApiError.BEHIND.detail();
        behind.better().ifPresent(node -> detail.clearRetryAfterMs().setLeader(hint(node.node())));
        return status(
                ApiError.BEHIND.code(),
                "this member is behind the session: it has reached "
                        + behind.here()
                        + ", and the session needs "
                        + behind.floor(),
                detail);
    }

    /**
     * Builds an error from an explicit code and detail. Errors normally come from the {@link
     * ApiError} table. Use this method only if an error must differ from its entry in that table.
     */
    public static StatusRuntimeException status(
            Code code, String message, ErrorDetail.Builder detail) {
        var status =
                Status.newBuilder()
                        .setCode(code.value())
                        .setMessage(truncate(message))
                        .addDetails(Any.pack(detail.build()));
        return StatusProto.toStatusRuntimeException(status.build(), new Metadata());
    }

    /**
     * Shortens an error message, which can be long because it may quote the caller's input. The
     * message is sent twice in gRPC headers, and escaping can turn one character into nine bytes.
     * Oversized headers would close the connection and end all its calls.
     */
    private static String truncate(String message) {
        int length = message.codePointCount(0, message.length());
        if (length <= MESSAGE_CHARACTERS_MAX) return message;
        return message.substring(0, message.offsetByCodePoints(0, MESSAGE_CHARACTERS_MAX)) + "...";
    }

    public static StatusRuntimeException withDetail(
            StatusRuntimeException error, ErrorDetail.Builder detail) {
        return status(error.getStatus().getCode(), error.getStatus().getDescription(), detail);
    }

    /** The detail that was passed to {@link #status}. */
    public static ErrorDetail detail(StatusRuntimeException status) {
        Status rpc = StatusProto.fromThrowable(status);
        if (rpc == null) throw new InvariantViolation("a failure without a detail: " + status);
        return detail(rpc);
    }

    public static ErrorDetail detail(Status rpc) {
        try {
            return rpc.getDetails(0).unpack(ErrorDetail.class);
        } catch (InvalidProtocolBufferException impossible) {
            throw new InvariantViolation("a failure with another detail: " + rpc);
        }
    }

    /** The {@code ErrorDetail} of an error of Quorate's API; an empty one for any other error. */
    public static ErrorDetail detailOf(Throwable failure) {
        Status rpc = StatusProto.fromThrowable(failure);
        return rpc == null || rpc.getDetailsCount() == 0
                ? ErrorDetail.getDefaultInstance()
                : detail(rpc);
    }

    private static String overloaded(String limit) {
        return "this member is overloaded (limit reached: " + limit + "); not done";
    }

    /** Whether a watch was refused because this member has reached its limit on watches. */
    public static boolean isTooManyWatches(io.grpc.Status status) {
        return overloaded(WATCHES).equals(status.getDescription());
    }
}
