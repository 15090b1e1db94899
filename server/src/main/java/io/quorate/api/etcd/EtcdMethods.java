package io.quorate.api.etcd;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.quorate.api.MethodSpec;
import io.quorate.api.MethodSpecs;
import io.quorate.etcd.AuthGrpc;
import io.quorate.etcd.ClusterGrpc;
import io.quorate.etcd.ElectionGrpc;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.etcd.WatchGrpc;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Classifies the methods of etcd's API: which are read-only, which are forwarded, which are open to
 * tenants (callers of a non-default keyspace), and so on.
 */
public final class EtcdMethods {

    static final List<ServiceDescriptor> SERVICES =
            List.of(
                    KVGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor());

    private static final Set<String> READ_ONLY =
            Set.of(
                    "Range",
                    "Status",
                    "Leader",
                    "LeaseTimeToLive",
                    "LeaseLeases",
                    "MemberList",
                    "UserGet",
                    "UserList",
                    "RoleGet",
                    "RoleList");

    /** The services whose methods all need a replica of the keyspace. */
    private static final Set<String> OF_REPLICA =
            Set.of(
                    KVGrpc.SERVICE_NAME,
                    WatchGrpc.SERVICE_NAME,
                    LeaseGrpc.SERVICE_NAME,
                    LockGrpc.SERVICE_NAME,
                    ElectionGrpc.SERVICE_NAME);

    private static final Set<String> MAINTAIN_REPLICA =
            Set.of("Status", "Alarm", "Hash", "HashKV", "Defragment");

    private static final Set<String> OF_LOCK_QUEUE = Set.of("Lock", "Campaign");

    private static final Set<String> BEFORE_SIGN_IN =
            Set.of("Authenticate", "AuthStatus", "MemberList");

    private static final Set<String> OF_OPERATORS = Set.of("Status", "Alarm", "MemberList");

    /** The {@link MethodSpec} of each etcd method that can be forwarded, by full method name. */
    private static final Map<String, MethodSpec<?>> FORWARDED =
            SERVICES.stream()
                    .flatMap(service -> service.getMethods().stream())
                    .filter(EtcdMethods::isForwardable)
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    MethodDescriptor::getFullMethodName, EtcdMethods::newSpec));

    private EtcdMethods() {}

    public static boolean isReadOnly(MethodDescriptor<?, ?> method) {
        return READ_ONLY.contains(method.getBareMethodName());
    }

    /** Whether a node without a replica of the keyspace may forward a call of this etcd method. */
    static boolean isForwardable(MethodDescriptor<?, ?> method) {
        return OF_REPLICA.contains(method.getServiceName())
                || (MaintenanceGrpc.SERVICE_NAME.equals(method.getServiceName())
                        && MAINTAIN_REPLICA.contains(method.getBareMethodName()));
    }

    /**
     * Whether this method must work even if the call's keyspace is unknown. That is so for the
     * methods that clients call before they sign in, such as {@code Authenticate}. The node does
     * not know the user yet, so it cannot look up the user's default keyspace.
     */
    static boolean needsNoKeyspace(MethodDescriptor<?, ?> method) {
        return BEFORE_SIGN_IN.contains(method.getBareMethodName());
    }

    /**
     * Whether a tenant (a caller of a non-default keyspace) may call this method. The other methods
     * manage what all tenants share, such as members and users.
     */
    static boolean isForTenants(MethodDescriptor<?, ?> method) {
        return isForwardable(method)
                || needsNoKeyspace(method)
                || "Snapshot".equals(method.getBareMethodName());
    }

    /**
     * Whether this method is Status, Alarm or MemberList, with which operators inspect a member. A
     * member serves these methods even when it refuses all other etcd calls, for example because it
     * lags far behind.
     */
    static boolean inspectsMember(MethodDescriptor<?, ?> method) {
        return OF_OPERATORS.contains(method.getBareMethodName());
    }

    /**
     * Whether a call with the require-leader header waits for an election instead of failing at
     * once. Streams and sign-ins wait, because etcd's Go client abandons a stream for good if the
     * stream, or the sign-in before it, fails with "no leader".
     */
    static boolean waitsForElection(MethodDescriptor<?, ?> method) {
        return !method.getType().serverSendsOneMessage() || signsIn(method);
    }

    static boolean signsIn(MethodDescriptor<?, ?> method) {
        return "Authenticate".equals(method.getBareMethodName());
    }

    static boolean renewsLeases(MethodDescriptor<?, ?> method) {
        return "LeaseKeepAlive".equals(method.getBareMethodName());
    }

    /**
     * The {@link MethodSpec} that tells the dispatcher how to run {@code method}. The method must
     * belong to Quorate's API, or be an etcd method that nodes forward to each other.
     */
    @SuppressWarnings("unchecked") // Methods with the same name have the same types.
    static <Q> MethodSpec<Q> spec(MethodDescriptor<Q, ?> method) {
        MethodSpec<?> forwarded = FORWARDED.get(method.getFullMethodName());
        return forwarded == null ? MethodSpecs.of(method) : (MethodSpec<Q>) forwarded;
    }

    /** Like {@link #spec(MethodDescriptor)}, but a transaction without writes counts as a read. */
    static <Q> MethodSpec<Q> spec(MethodDescriptor<Q, ?> method, Q request) {
        return request instanceof Etcd.TxnRequest txn && EtcdTxn.onlyReads(txn)
                ? spec(method).with(MethodSpec.Trait.READ_ONLY)
                : spec(method);
    }

    private static MethodSpec<?> newSpec(MethodDescriptor<?, ?> method) {
        // Besides true reads, mark these methods as read-only:
        // - Streams (watches, lease renewals), because clients resume a broken stream by
        //   themselves.
        // - Status, Alarm, Hash, HashKV and Defragment, because they change nothing in Quorate.
        boolean isRead =
                isReadOnly(method)
                        || !method.getType().serverSendsOneMessage()
                        || MAINTAIN_REPLICA.contains(method.getBareMethodName());
        MethodSpec<?> spec = MethodSpec.ofEtcd(method);
        if (isRead) return spec.with(MethodSpec.Trait.READ_ONLY);
        // Lock and Campaign are safe to repeat: a retry with the same lease reuses the first
        // attempt's entry in the lock's queue.
        return OF_LOCK_QUEUE.contains(method.getBareMethodName())
                ? spec.with(MethodSpec.Trait.REPEATABLE)
                : spec;
    }
}
