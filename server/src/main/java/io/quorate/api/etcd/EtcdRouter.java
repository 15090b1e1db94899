package io.quorate.api.etcd;

import io.grpc.Metadata;
import io.quorate.auth.AccessControl;
import io.quorate.auth.CallAuthorizer;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.AccessPolicy;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides which keyspace a call of etcd's API means, and whether this node serves it. A keyspace
 * with a group of its own is a whole etcd. Runs on the event loop.
 */
final class EtcdRouter {

    /** How long a call waits for this node to open a group that was just created. */
    private static final int OPENING_RETRIES = 200;

    private final EtcdNode ofDefault;
    private final AccessControl access;
    private final Map<GroupId, EtcdGroup> groups = new HashMap<>();

    EtcdRouter(EtcdNode ofDefault) {
        this.ofDefault = ofDefault;
        this.access = ofDefault.dispatcher().access();
        groups.put(GroupId.FIRST, ofDefault.first());
    }

    EtcdNode ofDefault() {
        return ofDefault;
    }

    void add(EtcdGroup group) {
        groups.put(group.id, group);
    }

    void remove(GroupId group) {
        Optional.ofNullable(groups.remove(group)).ifPresent(EtcdGroup::drop);
    }

    /** Whether a call means the default keyspace for every user. */
    boolean isOfDefault(EtcdCaller caller) {
        return caller.named().isEmpty() && !access.hasHomes();
    }

    /** This node as a caller's keyspace sees it. */
    CompletableFuture<EtcdNode> route(EtcdCaller caller) {
        return select(caller).thenCompose(keyspace -> route(keyspace, OPENING_RETRIES));
    }

    private CompletableFuture<SelectedKeyspace> select(EtcdCaller caller) {
        var found = new CompletableFuture<SelectedKeyspace>();
        Metadata headers = caller.headers();
        CallAuthorizer authorizer =
                access.authorizer(
                        caller.port(),
                        AccessPolicy.ACCESS_SIGNED_IN,
                        GroupId.FIRST,
                        caller.remote(),
                        headers);
        Runnable select =
                () ->
                        authorizer
                                .selector()
                                .select(
                                        caller.named(),
                                        found::completeExceptionally,
                                        its ->
                                                found.complete(
                                                        its.orElse(SelectedKeyspace.DEFAULT)));
        if (authorizer.authenticateAtOnce(headers)) select.run();
        else authorizer.authenticate(headers, found::completeExceptionally, select);
        return found;
    }

    private CompletableFuture<EtcdNode> route(SelectedKeyspace keyspace, int retries) {
        if (keyspace.isQuorum())
            throw GrpcErrors.unsupported(
                    "'"
                            + keyspace.name()
                            + "' is a quorum keyspace, and etcd's API needs one order of"
                            + " revisions: use a consensus keyspace; not done");
        Optional<EtcdGroup> local = served(keyspace.group());
        local.ifPresent(group -> group.availability().begin());
        if (local.isPresent() || ofDefault.dispatcher().router().isPlaced(keyspace.group()))
            return CompletableFuture.completedFuture(
                    ofDefault.in(keyspace, local.orElse(ofDefault.first())));
        if (retries == 0) throw EtcdAvailability.turnedAway();
        var later = new CompletableFuture<Void>();
        var _ =
                ofDefault
                        .loop()
                        .schedule(
                                () -> later.complete(null),
                                EtcdCall.RETRY_MILLIS,
                                TimeUnit.MILLISECONDS);
        return later.thenCompose(_ -> route(keyspace, retries - 1));
    }

    private Optional<EtcdGroup> served(GroupId group) {
        return Optional.ofNullable(groups.get(group)).filter(EtcdGroup::serves);
    }

    /** The keyspace of a health check. A port's needs no credential. */
    CompletableFuture<SelectedKeyspace> ofHealthCheck(EtcdCaller caller) {
        if (caller.portKeyspace().isEmpty()) return select(caller);
        String name = caller.portKeyspace().get();
        return access.rights()
                .select(name)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> CompletableFuture.failedFuture(KeyspaceErrors.notFound(name)));
    }

    /** Whether a keyspace's group has a leader that this node can work with. */
    boolean isHealthy(SelectedKeyspace keyspace) {
        EtcdGroup first = ofDefault.first();
        if (first.isFenced() || first.isExcluded()) return false;
        return served(keyspace.group())
                .map(group -> group.hasLeader() && !group.availability().wasBehind())
                .orElseGet(
                        () -> ofDefault.dispatcher().router().hasLeaderElsewhere(keyspace.group()));
    }
}
