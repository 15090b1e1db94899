package io.quorate.api.grpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.auth.AccessControl;
import io.quorate.auth.KnownRights;
import io.quorate.auth.RightsSync;
import io.quorate.core.command.Limits;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.DeleteKeyspaceRequest;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.MultiTxnPart;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RepairKeyspaceRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.UpdateRequest;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.RedirectHeader;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the group or ring of a call whose client names only a keyspace, and adds its header. It
 * comes before the guard, which then judges the call as if the client had named the group. On the
 * loop.
 */
final class KeyspaceRouter implements ServerInterceptor {

    private static final Set<String> METHODS =
            Stream.<MethodDescriptor<?, ?>>of(
                            KvGrpc.getGetMethod(),
                            KvGrpc.getRangeMethod(),
                            KvGrpc.getPutMethod(),
                            KvGrpc.getDeleteMethod(),
                            KvGrpc.getUpdateMethod(),
                            KvGrpc.getTxnMethod(),
                            KvGrpc.getMultiTxnMethod(),
                            WatchGrpc.getWatchMethod(),
                            ElectionsGrpc.getLeaderMethod(),
                            ElectionsGrpc.getObserveMethod(),
                            KeyspacesGrpc.getDescribeMethod(),
                            KeyspacesGrpc.getAlterMethod(),
                            KeyspacesGrpc.getRepairMethod(),
                            KeyspacesGrpc.getDeleteMethod())
                    .map(MethodDescriptor::getFullMethodName)
                    .collect(Collectors.toUnmodifiableSet());

    private final LocalGroups groups;
    private final AccessControl access;
    private final KnownRights known;
    private final RightsSync sync;

    KeyspaceRouter(LocalGroups groups, AccessControl access) {
        this.groups = groups;
        this.access = access;
        this.known = access.rights();
        this.sync = access.sync();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        boolean isAuto = headers.remove(GroupHeader.KEY, GroupHeader.AUTO);
        if (RedirectHeader.isIn(headers)
                || headers.containsKey(GroupHeader.KEY)
                || !METHODS.contains(call.getMethodDescriptor().getFullMethodName()))
            return next.startCall(call, headers);
        var routed = new RoutedCall<>(call, headers, next, isAuto);
        access.checkSignIn(call, headers, routed::read, routed::startUnread);
        return routed;
    }

    /**
     * The keyspace by which a request is routed. A request that brings something of one group stays
     * in group 1, whose refusal names the header: its client may not know that there are groups.
     */
    private Optional<String> keyspaceOf(Object request, boolean isAuto) {
        return switch (request) {
            case GetRequest get -> keyspaceOf(get.getContext(), isAuto);
            case RangeRequest range -> keyspaceOf(range.getContext(), isAuto);
            case PutRequest put when put.getLease() == 0 -> keyspaceOf(put.getContext(), isAuto);
            case DeleteRequest delete -> keyspaceOf(delete.getContext(), isAuto);
            case UpdateRequest update -> keyspaceOf(update.getContext(), isAuto);
            case TxnRequest txn when !hasLease(txn.getTxn()) ->
                    keyspaceOf(txn.getContext(), isAuto);
            case MultiTxnRequest txn ->
                    coordinator(txn).flatMap(name -> named(name, txn.getContext(), isAuto));
            case WatchRequest watch -> keyspaceOf(watch.getContext(), isAuto);
            case LeaderRequest leader -> keyspaceOf(leader.getContext(), isAuto);
            case DescribeKeyspaceRequest describe ->
                    named(describe.getName(), describe.getContext(), isAuto);
            case AlterKeyspaceRequest alter -> named(alter.getName(), alter.getContext(), isAuto);
            case RepairKeyspaceRequest repair -> Optional.of(repair.getName());
            case DeleteKeyspaceRequest delete ->
                    named(delete.getName(), delete.getContext(), isAuto);
            default -> Optional.empty();
        };
    }

    private static Optional<String> keyspaceOf(RequestContext context, boolean isAuto) {
        return named(context.getKeyspace(), context, isAuto);
    }

    /** The Java client of 0.1.0 counts every revision of a session as one of group 1. */
    private static Optional<String> named(String keyspace, RequestContext context, boolean isAuto) {
        boolean isInSession =
                context.getLevel() == ConsistencyLevel.SESSION
                        || !context.getSessionToken().isEmpty();
        boolean isOfOneGroup = context.getClientId() != 0 || (isInSession && !isAuto);
        return isOfOneGroup ? Optional.empty() : Optional.of(keyspace);
    }

    /** The keyspace in the lowest group. One that this node does not know counts as group 1's. */
    private Optional<String> coordinator(MultiTxnRequest txn) {
        Directory directory = groups.directory();
        return txn.getPartsList().stream()
                .limit(Limits.TXN_TOTAL_MAX)
                .map(MultiTxnPart::getKeyspace)
                .min(
                        Comparator.comparing(
                                name ->
                                        directory
                                                .named(name)
                                                .map(KeyspaceLocation::group)
                                                .orElse(GroupId.FIRST)));
    }

    private static boolean hasLease(Txn txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .anyMatch(
                        its ->
                                its.getPut().getLease() != 0
                                        || (its.hasTxn() && hasLease(its.getTxn())));
    }

    /**
     * Group 1 alters and deletes quorum keyspaces. It also refuses a Java client for which members
     * forward, which names the cluster but sends no {@link RedirectHeader}. Unless that client
     * learns of a ring by the refusal, it sends neither its quorums nor its contexts.
     */
    private Optional<KeyspaceLocation> locate(Object request, Metadata headers, boolean isAuto) {
        boolean mayBeJavaClient = !isAuto && headers.containsKey(ClusterHeader.KEY);
        boolean mayGoToRing =
                !mayBeJavaClient
                        && !(request instanceof DeleteKeyspaceRequest
                                || request instanceof AlterKeyspaceRequest);
        return keyspaceOf(request, isAuto)
                .flatMap(groups.directory()::named)
                .filter(its -> its.ring().isEmpty() || mayGoToRing);
    }

    /** The keyspace may have just been created through another member. */
    private boolean isUnknown(String keyspace) {
        return groups.directory().named(keyspace).isEmpty() && !known.hasKeyspace(keyspace);
    }

    /** A call that starts once its request has arrived, and this node knows where to send it. */
    private final class RoutedCall<Q, A> extends ServerCall.Listener<Q> {

        private final ServerCall<Q, A> call;
        private final Metadata headers;
        private final ServerCallHandler<Q, A> next;
        private final boolean isAuto;
        private final Context context = Context.current();
        private Optional<Q> waiting = Optional.empty();
        private Optional<ServerCall.Listener<Q>> started = Optional.empty();
        private boolean isRequested;
        private boolean isHalfClosed;
        private boolean isOver;

        RoutedCall(
                ServerCall<Q, A> call,
                Metadata headers,
                ServerCallHandler<Q, A> next,
                boolean isAuto) {
            this.call = call;
            this.headers = headers;
            this.next = next;
            this.isAuto = isAuto;
        }

        void read() {
            if (!isOver && started.isEmpty()) call.request(1);
        }

        /** For the call of a stranger, which the guard refuses. */
        void startUnread() {
            if (isOver || started.isPresent()) return;
            isRequested = true;
            start();
        }

        @Override
        public void onMessage(Q request) {
            if (started.isPresent()) {
                started.get().onMessage(request);
                return;
            }
            waiting = Optional.of(request);
            if (keyspaceOf(request, isAuto).filter(KeyspaceRouter.this::isUnknown).isEmpty())
                route();
            else sync.catchUp(_ -> context.run(this::route));
        }

        private void route() {
            if (waiting.isEmpty()) return;
            waiting.flatMap(request -> locate(request, headers, isAuto))
                    .ifPresent(its -> GroupHeader.addTo(headers, its.group().value()));
            start();
        }

        private void start() {
            var prefetched =
                    new SimpleForwardingServerCall<>(call) {
                        @Override
                        public void request(int messages) {
                            int more = isRequested ? messages : messages - 1;
                            isRequested = true;
                            deliver();
                            if (more > 0) super.request(more);
                        }
                    };
            started = Optional.of(next.startCall(prefetched, headers));
            if (call.isReady()) onReady();
            deliver();
        }

        /**
         * Only when the service asks: the audit log must not get the keys of a stranger's request.
         */
        private void deliver() {
            if (!isRequested || started.isEmpty() || waiting.isEmpty()) return;
            Q request = waiting.get();
            waiting = Optional.empty();
            started.get().onMessage(request);
            if (isHalfClosed) started.get().onHalfClose();
        }

        @Override
        public void onHalfClose() {
            if (waiting.isPresent()) {
                isHalfClosed = true;
                return;
            }
            if (started.isEmpty()) start();
            started.orElseThrow().onHalfClose();
        }

        @Override
        public void onReady() {
            started.ifPresent(ServerCall.Listener::onReady);
        }

        @Override
        public void onCancel() {
            isOver = true;
            waiting = Optional.empty();
            started.ifPresent(ServerCall.Listener::onCancel);
        }

        @Override
        public void onComplete() {
            isOver = true;
            waiting = Optional.empty();
            started.ifPresent(ServerCall.Listener::onComplete);
        }
    }
}
