package io.quorate.api.partition;

import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.CallSplitter;
import io.quorate.api.PartDispatcher;
import io.quorate.api.Router;
import io.quorate.api.forward.CallRoute;
import io.quorate.api.forward.Forwarder;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.WireKeys;
import io.quorate.core.NodeId;
import io.quorate.core.command.Limits;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.DeleteKeyspaceRequest;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LoadingGrpc;
import io.quorate.v1.LockRequest;
import io.quorate.v1.MultiTxnPart;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.WatchRequest;
import io.quorate.wire.Partitioner;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds the partitions that hold a call's keys, and splits the call among them. Each partition is a
 * consensus group. A call is routed by its keys, even if the client addressed it to another
 * partition's group. So a client cannot write a key to the wrong partition, or read only one
 * partition by mistake. Runs on the event loop.
 */
public final class PartitionSplitter implements CallSplitter {

    /** The memory limit, in MiB, for all cross-partition range reads that this node is merging. */
    private static final int MERGE_MEBIBYTES_MAX = 48;

    /**
     * The most requests to partitions that this node may have outstanding, summed over all calls
     * that span partitions. This is a fifth of the node's limit on all requests, which leaves room
     * for single-key calls.
     */
    private static final int PARTS_MAX = 4_096;

    /**
     * How to serve one call.
     *
     * @param chargedTo the group whose quota the call uses. The node limits the memory and the
     *     outstanding requests of calls that span partitions, and each group may use only a share
     *     of those limits. A split call uses the quota of partition 0's group
     */
    private record Plan<A>(GroupId chargedTo, Consumer<SplitCall<A>> serve) {}

    private final Supplier<Directory> directory;
    private final EventLoop loop;
    private final Forwarder forwarder;
    private final long clusterId;
    private final NodeId node;
    private final MergeBudget memory;
    private final MergeBudget parts;
    private final OldClientCalls oldClients = new OldClientCalls();
    private final LongAdder keysRead = new LongAdder();

    /**
     * @param directory supplies this node's latest copy of the table that maps keyspaces and
     *     partitions to their groups
     */
    public PartitionSplitter(
            Supplier<Directory> directory,
            EventLoop loop,
            Forwarder forwarder,
            long clusterId,
            NodeId node,
            GrpcErrors errors) {
        this.directory = directory;
        this.loop = loop;
        this.forwarder = forwarder;
        this.clusterId = clusterId;
        this.node = node;
        this.memory = new MergeBudget(MERGE_MEBIBYTES_MAX, "ranges across partitions", errors);
        this.parts = new MergeBudget(PARTS_MAX, "calls across partitions", errors);
    }

    /**
     * How many keys this node has read from partitions to serve range reads that span several
     * partitions. Thread-safe.
     */
    public long mergeKeysRead() {
        return keysRead.sum();
    }

    private Optional<PartitionedKeyspace> keyspaceOf(GroupId group) {
        return group.isFirst()
                ? Optional.empty()
                : directory.get().find(group).flatMap(this::keyspaceAt);
    }

    private Optional<PartitionedKeyspace> keyspaceAt(KeyspaceLocation location) {
        return location.partition()
                .map(partition ->
                        new PartitionedKeyspace(
                                new GroupId(location.group().value() - partition.index()),
                                WireKeys.partitioner(partition),
                                clusterId,
                                node));
    }

    @Override
    public Optional<StatusRuntimeException> whyNotIn(GroupId group, Object request) {
        return keyspaceOf(group)
                .filter(keyspace ->
                        !keyspace.groups(keyspace.partitioner().ofRequest(request)).stream()
                                .allMatch(group::equals))
                .map(_ ->
                        ApiError.UNSUPPORTED.notDone(
                                "the keyspace is partitioned, and a pipeline"
                                        + " takes only the keys of the partition whose"
                                        + " group it names: make single calls"
                                        + " (Batching.NEVER), or use a client of"
                                        + " release 0.4.0 or later"));
    }

    @Override
    public <Q, A> Optional<CallRoute.Split<Q, A>> split(
            Router router, GroupId group, MethodDescriptor<Q, A> method, Q request) {
        Optional<Plan<A>> plan = plan(group, method, request);
        return plan.isEmpty()
                ? Optional.empty()
                : Optional.of(new CallRoute.Split<>(handler(router, method, plan.get())));
    }

    private <Q, A> ServerCallHandler<Q, A> handler(
            Router router, MethodDescriptor<Q, A> method, Plan<A> plan) {
        Consumer<StreamObserver<A>> begin =
                responses -> {
                    var split =
                            new SplitCall<>(
                                    loop,
                                    new PartDispatcher(router, forwarder),
                                    (ServerCallStreamObserver<A>) responses,
                                    memory.new Claim(plan.chargedTo),
                                    parts.new Claim(plan.chargedTo));
                    try {
                        plan.serve.accept(split);
                    } catch (StatusRuntimeException refusal) {
                        split.fail(refusal);
                    }
                };
        return method.getType() == MethodDescriptor.MethodType.UNARY
                ? ServerCalls.asyncUnaryCall((_, responses) -> begin.accept(responses))
                : ServerCalls.asyncServerStreamingCall((_, responses) -> begin.accept(responses));
    }

    /** Plans how to serve a call across groups; empty if {@code group} can serve it alone. */
    private <Q, A> Optional<Plan<A>> plan(GroupId group, MethodDescriptor<Q, A> method, Q request) {
        // A group that has lost its data cannot serve the request to delete its keyspace. Send the
        // request to group 1, which lists all keyspaces.
        if (request instanceof DeleteKeyspaceRequest && directory.get().isLost(group))
            return passed(group, GroupId.FIRST, method, request);
        if (request instanceof DescribeKeyspaceRequest describe) {
            var old = new OldDescribeCall(directory, describe);
            if (old.isNeededIn(group))
                return Optional.of(new Plan<>(group, call -> old.serve(call.typed())));
        }
        if (request instanceof MultiTxnRequest txn)
            return coordinator(txn).flatMap(id -> passed(group, id, method, request));
        return keyspaceOf(group).flatMap(keyspace -> plan(keyspace, group, method, request));
    }

    private <Q, A> Optional<Plan<A>> plan(
            PartitionedKeyspace keyspace, GroupId group, MethodDescriptor<Q, A> method, Q request) {
        if (request instanceof DeleteKeyspaceRequest)
            return passed(group, GroupId.FIRST, method, request);
        if (LoadingGrpc.SERVICE_NAME.equals(method.getServiceName()))
            throw KeyspaceErrors.needsOneGroup(
                    "a copy with its revisions",
                    "use kvctl export and import, or kvctl snapshot save");
        RequestContext context = contextOf(request);
        if (context.getAtRevision() != 0) requireKnowledge(context, "a read at a revision");
        Optional<Consumer<SplitCall<A>>> ofOldClient = oldClients.handler(keyspace, group, request);
        if (ofOldClient.isPresent())
            return Optional.of(new Plan<>(keyspace.first(), ofOldClient.get()));
        // If the client limited a range read to the partition that it addressed, do not reroute the
        // read. The revision in the request is valid only in that partition.
        if (request instanceof RangeRequest && context.getInPartition()) return Optional.empty();
        BitSet partitions = keyspace.partitioner().ofRequest(request);
        List<GroupId> groups = keyspace.groups(partitions);
        boolean isResumed =
                (request instanceof WatchRequest || request instanceof RangeRequest)
                        && !context.getRevisions().isEmpty();
        if (groups.size() == 1 && !isResumed)
            return passed(group, groups.getFirst(), method, request);
        Optional<Consumer<SplitCall<A>>> merge = merge(keyspace, groups, request);
        if (merge.isEmpty() && !groups.isEmpty())
            throw spansPartitions(request, keyspace, partitions);
        if (merge.isEmpty() || context.getInPartition()) return Optional.empty();
        if (request instanceof WatchRequest)
            requireKnowledge(context, "a watch that goes on from a revision");
        if (context.getLevel() == ConsistencyLevel.SESSION || !context.getSessionToken().isEmpty())
            requireKnowledge(context, "this client's session");
        return Optional.of(new Plan<>(keyspace.first(), merge.get()));
    }

    /**
     * Throws a gRPC error unless the client has declared, by setting {@code knows_partitions}, that
     * it understands partitions. Each partition has its own revisions, and an older client would
     * mistake them for revisions of the whole keyspace.
     */
    private static void requireKnowledge(RequestContext context, String what) {
        if (!context.getKnowsPartitions())
            throw KeyspaceErrors.needsOneGroup(
                    what, "use a client of release 0.4.0 or later, or set knows_partitions");
    }

    /**
     * The handler that sends a request to several partitions and merges their responses; empty if
     * this type of request cannot be merged.
     */
    private <A> Optional<Consumer<SplitCall<A>>> merge(
            PartitionedKeyspace keyspace, List<GroupId> groups, Object request) {
        return switch (request) {
            case RangeRequest range ->
                    Optional.of(
                            call -> MergedRanges.begin(call.typed(), keyspace, range, keysRead));
            case WatchRequest watch ->
                    Optional.of(
                            call -> new MergedWatch(call.typed(), keyspace, watch).begin(groups));
            case DeleteRequest delete ->
                    Optional.of(call -> MergedCalls.delete(call.typed(), keyspace, delete));
            case DescribeKeyspaceRequest describe ->
                    Optional.of(call -> MergedCalls.describe(call.typed(), keyspace, describe));
            case AlterKeyspaceRequest alter ->
                    Optional.of(call -> MergedCalls.alter(call.typed(), keyspace, alter));
            default -> Optional.empty();
        };
    }

    private static StatusRuntimeException spansPartitions(
            Object request, PartitionedKeyspace keyspace, BitSet partitions) {
        Partitioner partitioner = keyspace.partitioner();
        return switch (request) {
            case TxnRequest _ -> ApiError.UNSUPPORTED.notDone(partitioner.whyNoTxn(partitions));
            case LockRequest _, CampaignRequest _, LeaderRequest _ ->
                    ApiError.INVALID.notDone(
                            partitioner.depth() == 0
                                    ? "the keyspace has no partition depth, and so"
                                            + " no locks or elections: take them in another"
                                            + " keyspace"
                                    : "the name must hold a whole partition key, which has "
                                            + partitioner.depth()
                                            + " parts between slashes");
            default -> KeyspaceErrors.fenceInOtherPartition();
        };
    }

    /**
     * The group that coordinates a cross-group transaction, which is the lowest-numbered group
     * involved. Empty if the transaction touches no partitioned keyspace.
     */
    private Optional<GroupId> coordinator(MultiTxnRequest txn) {
        if (txn.getPartsCount() > Limits.TXN_TOTAL_MAX) return Optional.empty();
        var groups = new TreeSet<GroupId>();
        boolean isPartitioned = false;
        for (MultiTxnPart part : txn.getPartsList()) {
            Optional<KeyspaceLocation> location = directory.get().named(part.getKeyspace());
            Optional<PartitionedKeyspace> keyspace = location.flatMap(this::keyspaceAt);
            isPartitioned |= keyspace.isPresent();
            if (keyspace.isPresent())
                groups.addAll(
                        keyspace.get()
                                .groups(keyspace.get().partitioner().ofRequest(part.getTxn())));
            else
                groups.add(
                        location.filter(keyspaceLocation -> keyspaceLocation.ring().isEmpty())
                                .map(KeyspaceLocation::group)
                                .orElse(GroupId.FIRST));
        }
        return isPartitioned ? groups.stream().findFirst() : Optional.empty();
    }

    /**
     * A plan that forwards the whole call to another group; empty if the two groups are the same.
     *
     * @param named the group to which the client addressed the call
     * @param wanted the group that must serve the call
     */
    private <Q, A> Optional<Plan<A>> passed(
            GroupId named, GroupId wanted, MethodDescriptor<Q, A> method, Q request) {
        if (named.equals(wanted)) return Optional.empty();
        requireUnnumbered(contextOf(request));
        return Optional.of(
                new Plan<>(wanted, split -> split.relay(wanted, method, request, split::send)));
    }

    /**
     * Rejects an exactly-once write with a gRPC error, because such a write cannot be rerouted to
     * another partition. A partition needs the client's id to recognize a retry, and the client has
     * registered its id only with the partition that it addressed.
     */
    static void requireUnnumbered(RequestContext context) {
        if (context.getClientId() != 0)
            throw ApiError.UNSUPPORTED.notDone(
                    "the keyspace is partitioned, and an exactly-once write must"
                            + " name the group of its partition: use a client of release 0.4.0"
                            + " or later");
    }

    private static RequestContext contextOf(Object request) {
        Message message = (Message) request;
        var field = message.getDescriptorForType().findFieldByName("context");
        return field == null
                ? RequestContext.getDefaultInstance()
                : (RequestContext) message.getField(field);
    }
}
