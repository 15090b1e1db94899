package io.quorate.api;

import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorate.auth.RequestPermissions;
import io.quorate.auth.limit.RequestCost;
import io.quorate.v1.AccessOptions;
import io.quorate.v1.AccessPolicy;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.LoadingGrpc;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.RequestContext;
import io.quorate.v1.WatchGrpc;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * What the dispatcher has to know about one gRPC method. {@link MethodSpecs} lists the specs of all
 * methods.
 *
 * @param policy who may call the method: the option {@code access} in its proto file
 * @param permissions checks whether the caller may make a given request. Used if access depends on
 *     the keys or the user that the request names
 * @param target extracts the keyspaces that a request names, for routing; empty if calls of this
 *     method are routed only by their headers
 * @param cost which per-user limit a request counts toward
 */
public record MethodSpec<Q>(
        MethodDescriptor<Q, ?> method,
        AccessPolicy policy,
        BiPredicate<RequestPermissions, Q> permissions,
        Optional<Function<Q, Target>> target,
        Set<Trait> traits,
        RequestCost.Kind cost) {

    private static final Set<String> IN_KEYSPACE =
            Set.of(
                    KvGrpc.SERVICE_NAME,
                    WatchGrpc.SERVICE_NAME,
                    LeasesGrpc.SERVICE_NAME,
                    ClientsGrpc.SERVICE_NAME,
                    HistoryGrpc.SERVICE_NAME,
                    LocksGrpc.SERVICE_NAME,
                    ElectionsGrpc.SERVICE_NAME,
                    LoadingGrpc.SERVICE_NAME);

    public enum Trait {
        /** Only the leader serves the method, so followers forward its calls. */
        AT_LEADER,
        /**
         * The method is about the replica on the member that receives the call, so the call is not
         * forwarded to another replica.
         */
        OF_MEMBER,
        /**
         * The method operates on one keyspace, or on that keyspace's consensus group. If a request
         * names no keyspace, the call's keyspace header selects one. Without that header, the
         * user's own default ("home") keyspace is used.
         */
        IN_KEYSPACE,
        /**
         * The method belongs to etcd's API, and this node only forwards the call. The replica that
         * serves the call does the auditing and applies the per-user limits.
         */
        OF_ETCD,
        /** A call may be sent again after an unknown outcome. */
        REPEATABLE,
        /**
         * The method changes no data. So the server can always tell the client that a failed call
         * had no effect ("not done"), even if the call has already run.
         */
        READ_ONLY
    }

    /**
     * The keyspaces that a request names, which determine where the request is routed. If the
     * keyspaces belong to several consensus groups, the request goes to the group with the lowest
     * number.
     *
     * @param mayBeRing whether the request can be routed to the replicas of a quorum (leaderless)
     *     keyspace. If false, a request that names a quorum keyspace is routed to the default
     *     keyspace's consensus group instead
     */
    public record Target(List<String> keyspaces, RequestContext context, boolean mayBeRing) {

        /**
         * The target of a request that is not routed by keyspace. The request goes to the consensus
         * group that the call's header names. Without that header it goes to group 1, the group of
         * the default keyspace.
         */
        static final Target NONE =
                new Target(List.of(), RequestContext.getDefaultInstance(), false);

        static Target of(RequestContext context) {
            return of(context.getKeyspace(), context);
        }

        static Target of(String keyspace, RequestContext context) {
            return new Target(List.of(keyspace), context, true);
        }

        Target neverRing() {
            return new Target(keyspaces, context, false);
        }
    }

    /**
     * The default spec of an API method: any member serves its calls. A call's consensus group is
     * selected only by a gRPC header, never by the request's content.
     *
     * @throws IllegalStateException if the method's proto file gives it no access policy
     */
    public static <Q> MethodSpec<Q> of(MethodDescriptor<Q, ?> method) {
        return new MethodSpec<>(
                method,
                policyOf(method),
                (_, _) -> false,
                Optional.empty(),
                IN_KEYSPACE.contains(method.getServiceName())
                        ? EnumSet.of(Trait.IN_KEYSPACE)
                        : EnumSet.noneOf(Trait.class),
                RequestCost.Kind.ORDINARY);
    }

    /**
     * The spec for a method of etcd's API, used when this node forwards the call to a node that has
     * a replica of the call's keyspace.
     */
    public static <Q> MethodSpec<Q> ofEtcd(MethodDescriptor<Q, ?> method) {
        return new MethodSpec<>(
                method,
                AccessPolicy.ACCESS_SIGNED_IN,
                (_, _) -> false,
                Optional.empty(),
                EnumSet.of(Trait.OF_ETCD, Trait.IN_KEYSPACE),
                RequestCost.Kind.ORDINARY);
    }

    private static AccessPolicy policyOf(MethodDescriptor<?, ?> method) {
        // The health and reflection services use gRPC's own proto files, which lack our access
        // option, so their policies are set here.
        if (HealthGrpc.SERVICE_NAME.equals(method.getServiceName()))
            return AccessPolicy.ACCESS_OPEN;
        if (method.getFullMethodName().startsWith("grpc.reflection."))
            return AccessPolicy.ACCESS_SIGNED_IN;
        if (method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema) {
            AccessPolicy policy =
                    schema.getMethodDescriptor().getOptions().getExtension(AccessOptions.access);
            if (policy != AccessPolicy.ACCESS_POLICY_UNSPECIFIED) return policy;
        }
        throw new IllegalStateException(method.getFullMethodName() + " has no option (access)");
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    public MethodSpec<Q> with(Trait trait) {
        Set<Trait> more = EnumSet.of(trait);
        more.addAll(traits);
        return new MethodSpec<>(method, policy, permissions, target, more, cost);
    }

    /**
     * A copy of this spec for a read-only call that the member serves from its own replica, without
     * forwarding to the leader.
     */
    public MethodSpec<Q> asLocalRead() {
        Set<Trait> local = EnumSet.of(Trait.READ_ONLY);
        local.addAll(traits);
        local.remove(Trait.AT_LEADER);
        return new MethodSpec<>(method, policy, permissions, target, local, cost);
    }

    MethodSpec<Q> requires(BiPredicate<RequestPermissions, Q> check) {
        return new MethodSpec<>(method, policy, check, target, traits, cost);
    }

    MethodSpec<Q> routedBy(Function<Q, Target> keyspaces) {
        return new MethodSpec<>(method, policy, permissions, Optional.of(keyspaces), traits, cost);
    }

    MethodSpec<Q> countsAs(RequestCost.Kind kind) {
        return new MethodSpec<>(method, policy, permissions, target, traits, kind);
    }
}
