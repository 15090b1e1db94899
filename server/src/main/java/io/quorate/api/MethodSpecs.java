package io.quorate.api;

import static java.util.stream.Collectors.toUnmodifiableMap;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.quorate.api.MethodSpec.Target;
import io.quorate.api.MethodSpec.Trait;
import io.quorate.auth.RequestPermissions;
import io.quorate.auth.limit.RequestCost.Kind;
import io.quorate.core.command.Limits;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.DiagnosticsGrpc;
import io.quorate.v1.DigestsGrpc;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.LoadingGrpc;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.MultiTxnPart;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.PlacementGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.RolesGrpc;
import io.quorate.v1.StandbyGrpc;
import io.quorate.v1.TransactionsGrpc;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.UsersGrpc;
import io.quorate.v1.WatchGrpc;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The table that holds a {@link MethodSpec} for each of Quorate's API methods. A node refuses to
 * start if a method is missing from the table.
 */
public final class MethodSpecs {

    /** The services of the API. The client port and the peer port both serve all of them. */
    public static final List<ServiceDescriptor> SERVICES =
            List.of(
                    KvGrpc.getServiceDescriptor(),
                    KeyspacesGrpc.getServiceDescriptor(),
                    ClientsGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeasesGrpc.getServiceDescriptor(),
                    HistoryGrpc.getServiceDescriptor(),
                    LoadingGrpc.getServiceDescriptor(),
                    TransactionsGrpc.getServiceDescriptor(),
                    LocksGrpc.getServiceDescriptor(),
                    ElectionsGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    GroupsGrpc.getServiceDescriptor(),
                    DiagnosticsGrpc.getServiceDescriptor(),
                    PlacementGrpc.getServiceDescriptor(),
                    StandbyGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    DigestsGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor(),
                    UsersGrpc.getServiceDescriptor(),
                    RolesGrpc.getServiceDescriptor());

    private static final RequestContext NO_CONTEXT = RequestContext.getDefaultInstance();

    private static final Map<String, MethodSpec<?>> BY_NAME =
            byName(
                    read(KvGrpc.getGetMethod())
                            .requires(RequestPermissions::mayGet)
                            .routedBy(request -> Target.of(request.getContext())),
                    read(KvGrpc.getRangeMethod())
                            .requires(RequestPermissions::mayRange)
                            .routedBy(request -> Target.of(request.getContext())),
                    leader(KvGrpc.getPutMethod())
                            .requires(RequestPermissions::mayPut)
                            .routedBy(MethodSpecs::targetOfPut),
                    leader(KvGrpc.getDeleteMethod())
                            .requires(RequestPermissions::mayDelete)
                            .routedBy(request -> Target.of(request.getContext())),
                    anyMember(KvGrpc.getUpdateMethod())
                            .requires(RequestPermissions::mayUpdate)
                            .routedBy(request -> Target.of(request.getContext())),
                    leader(KvGrpc.getTxnMethod())
                            .requires(RequestPermissions::mayRunTxn)
                            .routedBy(MethodSpecs::targetOfTxn),
                    leader(KvGrpc.getMultiTxnMethod())
                            .requires(RequestPermissions::mayRunMultiTxn)
                            .routedBy(MethodSpecs::targetOfMultiTxn),
                    leader(KvGrpc.getPipelineMethod()).requires(RequestPermissions::mayRunBatch),
                    leader(KeyspacesGrpc.getCreateMethod()),
                    leader(KeyspacesGrpc.getCreateInNewGroupMethod()),
                    leader(KeyspacesGrpc.getCreatePlacedMethod()),
                    read(KeyspacesGrpc.getListMethod()),
                    read(KeyspacesGrpc.getDescribeMethod())
                            .requires((user, request) -> user.sees(request.getName()))
                            .routedBy(
                                    request -> Target.of(request.getName(), request.getContext())),
                    leader(KeyspacesGrpc.getAlterMethod())
                            .routedBy(request -> inGroup(request.getName(), request.getContext())),
                    leader(KeyspacesGrpc.getDeleteMethod())
                            .routedBy(request -> inGroup(request.getName(), request.getContext())),
                    read(KeyspacesGrpc.getRepairMethod())
                            .routedBy(request -> Target.of(request.getName(), NO_CONTEXT)),
                    leader(KeyspacesGrpc.getRecoverMethod()),
                    leader(ClientsGrpc.getRegisterMethod()),
                    leader(ClientsGrpc.getKeepAliveMethod()).countsAs(Kind.RENEWAL),
                    leader(ClientsGrpc.getForgetMethod()),
                    anyMember(WatchGrpc.getWatchMethod())
                            .requires(RequestPermissions::mayWatch)
                            .routedBy(request -> Target.of(request.getContext()))
                            .countsAs(Kind.WATCH),
                    leader(LeasesGrpc.getGrantMethod()),
                    leader(LeasesGrpc.getKeepAliveMethod()).countsAs(Kind.RENEWAL),
                    leader(LeasesGrpc.getKeepOnceMethod())
                            .countsAs(Kind.RENEWAL)
                            .with(Trait.REPEATABLE),
                    leader(LeasesGrpc.getRevokeMethod()),
                    leader(LeasesGrpc.getTimeToLiveMethod())
                            .with(Trait.READ_ONLY)
                            .with(Trait.REPEATABLE),
                    read(LeasesGrpc.getListMethod()),
                    leader(HistoryGrpc.getCompactMethod()),
                    leader(HistoryGrpc.getSkipRevisionsMethod())
                            .requires((user, _) -> user.mayWriteSomewhere()),
                    read(LoadingGrpc.getDumpKeysMethod())
                            .requires((user, request) -> user.mayDump(request.getContext()))
                            .routedBy(request -> keyspaceOf(request.getContext())),
                    read(LoadingGrpc.getDumpLeasesMethod())
                            .requires((user, request) -> user.mayDump(request.getContext()))
                            .routedBy(request -> keyspaceOf(request.getContext())),
                    leader(LoadingGrpc.getHoldHistoryMethod())
                            .requires((user, request) -> user.mayDump(request.getContext()))
                            .routedBy(request -> keyspaceOf(request.getContext()))
                            .with(Trait.REPEATABLE),
                    leader(LoadingGrpc.getLoadMethod())
                            .requires((user, request) -> user.mayLoad(request.getContext()))
                            .routedBy(request -> keyspaceOf(request.getContext()))
                            .with(Trait.REPEATABLE),
                    read(TransactionsGrpc.getListMethod()),
                    leader(TransactionsGrpc.getPauseMethod()),
                    leader(LocksGrpc.getLockMethod())
                            .requires((user, request) ->
                                    user.mayLock(request.getContext(), request.getName()))
                            .with(Trait.REPEATABLE),
                    leader(LocksGrpc.getUnlockMethod())
                            .requires((user, request) -> user.mayUse(request.getFence())),
                    leader(ElectionsGrpc.getCampaignMethod())
                            .requires((user, request) ->
                                    user.mayLock(request.getContext(), request.getName()))
                            .with(Trait.REPEATABLE),
                    leader(ElectionsGrpc.getProclaimMethod())
                            .requires((user, request) -> user.mayUse(request.getFence())),
                    leader(ElectionsGrpc.getResignMethod())
                            .requires((user, request) -> user.mayUse(request.getFence())),
                    read(ElectionsGrpc.getLeaderMethod())
                            .requires(RequestPermissions::maySeeLeader)
                            .routedBy(request -> Target.of(request.getContext())),
                    anyMember(ElectionsGrpc.getObserveMethod())
                            .requires(RequestPermissions::maySeeLeader)
                            .routedBy(request -> Target.of(request.getContext()))
                            .countsAs(Kind.WATCH),
                    read(ClusterGrpc.getStatusMethod()).with(Trait.OF_MEMBER),
                    leader(ClusterGrpc.getAddMembersMethod()),
                    leader(ClusterGrpc.getRemoveMembersMethod()),
                    leader(ClusterGrpc.getReplaceMemberMethod()),
                    leader(ClusterGrpc.getPromoteMembersMethod()),
                    leader(ClusterGrpc.getUpdateMembersMethod()),
                    leader(ClusterGrpc.getSetWriteQuorumMethod()),
                    read(ClusterGrpc.getCheckChangeMethod()).with(Trait.AT_LEADER),
                    read(ClusterGrpc.getCheckStopMethod()),
                    read(ClusterGrpc.getLineageMethod()),
                    leader(ClusterGrpc.getTransferLeadershipMethod()),
                    read(GroupsGrpc.getListMethod()),
                    read(DiagnosticsGrpc.getDescribeMethod()).with(Trait.OF_MEMBER),
                    read(DiagnosticsGrpc.getMeasureMethod()).with(Trait.OF_MEMBER),
                    read(PlacementGrpc.getStatusMethod()).with(Trait.AT_LEADER),
                    leader(PlacementGrpc.getMoveMethod()),
                    leader(PlacementGrpc.getCancelMoveMethod()),
                    leader(PlacementGrpc.getSetCopiesMethod()),
                    leader(PlacementGrpc.getDrainMethod()),
                    leader(PlacementGrpc.getConfigureMethod()),
                    read(StandbyGrpc.getStatusMethod()),
                    leader(StandbyGrpc.getSwitchoverMethod()),
                    anyMember(StandbyGrpc.getPromoteMethod()),
                    anyMember(StandbyGrpc.getRecoverMethod()),
                    read(MaintenanceGrpc.getTakeSnapshotMethod()).with(Trait.OF_MEMBER),
                    read(MaintenanceGrpc.getReadSnapshotMethod()).with(Trait.OF_MEMBER),
                    anyMember(MaintenanceGrpc.getReleaseSnapshotMethod()).with(Trait.OF_MEMBER),
                    read(DigestsGrpc.getCompareMethod()),
                    read(AuthGrpc.getSignInMethod()),
                    read(AuthGrpc.getStatusMethod()),
                    leader(AuthGrpc.getEnableMethod()),
                    leader(AuthGrpc.getDisableMethod()),
                    anyMember(AuthGrpc.getPublishKeyMethod()),
                    anyMember(AuthGrpc.getResetRootMethod()),
                    leader(UsersGrpc.getAddMethod()),
                    leader(UsersGrpc.getDeleteMethod()),
                    read(UsersGrpc.getListMethod()),
                    leader(UsersGrpc.getSetPasswordMethod())
                            .requires((user, request) -> user.isRootOr(request.getName())),
                    leader(UsersGrpc.getSignOutMethod())
                            .requires((user, request) -> user.isRootOr(request.getName())),
                    leader(UsersGrpc.getGrantRoleMethod()),
                    leader(UsersGrpc.getRevokeRoleMethod()),
                    leader(UsersGrpc.getSetHomeMethod()),
                    leader(UsersGrpc.getCreateKeyMethod()),
                    leader(UsersGrpc.getDeleteKeyMethod()),
                    leader(UsersGrpc.getRevokeCertificateMethod()),
                    leader(RolesGrpc.getAddMethod()),
                    leader(RolesGrpc.getDeleteMethod()),
                    read(RolesGrpc.getListMethod()),
                    leader(RolesGrpc.getGrantMethod()),
                    leader(RolesGrpc.getRevokeMethod()));

    private MethodSpecs() {}

    /**
     * Looks up a method's spec in the table. gRPC's health and reflection methods have no entry,
     * and get a read-only spec. For any other method without an entry, throws {@code
     * IllegalStateException}.
     */
    @SuppressWarnings("unchecked") // Methods with the same name have the same types.
    public static <Q> MethodSpec<Q> of(MethodDescriptor<Q, ?> method) {
        String name = method.getFullMethodName();
        var row = (MethodSpec<Q>) BY_NAME.get(name);
        if (row != null) return row;
        if (isOfGrpc(method)) return read(method);
        throw new IllegalStateException(name + " has no row in MethodSpecs");
    }

    /** Whether a method belongs to gRPC's own health or reflection service. */
    static boolean isOfGrpc(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().startsWith("grpc.");
    }

    public static boolean isReadOnly(MethodDescriptor<?, ?> method) {
        return of(method).is(Trait.READ_ONLY);
    }

    private static Map<String, MethodSpec<?>> byName(MethodSpec<?>... rows) {
        return Stream.of(rows)
                .collect(toUnmodifiableMap(row -> row.method().getFullMethodName(), row -> row));
    }

    private static <Q> MethodSpec<Q> anyMember(MethodDescriptor<Q, ?> method) {
        return MethodSpec.of(method);
    }

    private static <Q> MethodSpec<Q> read(MethodDescriptor<Q, ?> method) {
        return MethodSpec.of(method).with(Trait.READ_ONLY);
    }

    private static <Q> MethodSpec<Q> leader(MethodDescriptor<Q, ?> method) {
        return MethodSpec.of(method).with(Trait.AT_LEADER);
    }

    private static Target keyspaceOf(RequestContext context) {
        return Target.of(context.getKeyspace(), NO_CONTEXT);
    }

    private static Target inGroup(String keyspace, RequestContext context) {
        return Target.of(keyspace, context).neverRing();
    }

    /**
     * Routes a put by its keyspace, unless the put has a lease. A put with a lease goes to the
     * consensus group that the client names in a header, because a lease id is valid only in the
     * group that granted the lease.
     */
    private static Target targetOfPut(PutRequest put) {
        return put.getLease() == 0 ? Target.of(put.getContext()) : Target.NONE;
    }

    private static Target targetOfTxn(TxnRequest txn) {
        return hasLease(txn.getTxn()) ? Target.NONE : Target.of(txn.getContext());
    }

    private static boolean hasLease(Txn txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .anyMatch(operation ->
                        operation.getPut().getLease() != 0
                                || (operation.hasTxn() && hasLease(operation.getTxn())));
    }

    private static Target targetOfMultiTxn(MultiTxnRequest txn) {
        List<String> keyspaces =
                txn.getPartsList().stream()
                        .limit(Limits.TXN_TOTAL_MAX)
                        .map(MultiTxnPart::getKeyspace)
                        .toList();
        return new Target(keyspaces, txn.getContext(), true);
    }
}
