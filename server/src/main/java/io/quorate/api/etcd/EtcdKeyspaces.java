package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.quorate.api.Router;
import io.quorate.api.Router.EtcdRoute;
import io.quorate.auth.AccessControl;
import io.quorate.auth.KeyspaceSelector;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.ApiError;
import io.quorate.call.EtcdError;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.ErrorReason;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the keyspace that an etcd call is for. Then waits until the {@link Router} can send the
 * call to a local or remote replica of that keyspace. Runs on the event loop.
 *
 * <p>To etcd clients, a keyspace that has its own consensus group looks like a separate etcd
 * cluster.
 */
final class EtcdKeyspaces {

    private final EtcdNode ofDefault;
    private final AccessControl access;
    private final Map<GroupId, EtcdGroup> groups = new HashMap<>();

    EtcdKeyspaces(EtcdNode ofDefault) {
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

    /**
     * Whether the call is certain to use the cluster's default keyspace, whoever the caller is.
     * True if the call names no keyspace, and no user has a personal default ("home") keyspace. The
     * caller's user then need not be looked up.
     */
    boolean isOfDefault(EtcdCaller caller) {
        return caller.named().isEmpty() && !access.hasHomes();
    }

    /**
     * Finds the caller's keyspace, and returns the {@link EtcdNode} that serves that keyspace on
     * this node.
     *
     * <p>For a stream with etcd's require-leader header, this method also waits for a leader to be
     * elected, and fails with "no leader" if that takes too long.
     *
     * <p>This node does the waiting even if it will forward the stream. A "no leader" error from
     * the other member would never reach the client: {@link ResumableStream} replaces it with an
     * error that makes the client reopen the stream.
     */
    CompletableFuture<EtcdNode> resolve(EtcdCaller caller, MethodDescriptor<?, ?> method) {
        long startNanos = System.nanoTime();
        boolean needsLeader = caller.needsLeader() && !method.getType().serverSendsOneMessage();
        return (needsLeader ? selectDespiteElection(caller, startNanos) : select(caller))
                .thenCompose(keyspace ->
                        new RetryLoop<>(
                                        ofDefault.loop(),
                                        () ->
                                                completedFuture(
                                                        locate(keyspace, method, needsLeader)),
                                        why -> isWorthWaiting(why) && RetryLoop.hasTime(startNanos))
                                .start());
    }

    /**
     * Selects the caller's keyspace, and retries for a while if the consensus group that stores the
     * users has no leader. That leader is needed to confirm the caller's permissions. Without the
     * retries, even a brief election would end the caller's stream.
     */
    private CompletableFuture<SelectedKeyspace> selectDespiteElection(
            EtcdCaller caller, long startNanos) {
        var selected =
                new RetryLoop<>(
                        ofDefault.loop(),
                        () -> select(caller),
                        why ->
                                EtcdErrors.has(why, ErrorReason.NOT_CONFIRMED)
                                        && RetryLoop.hasTime(startNanos));
        return EtcdErrors.fallBack(
                selected.start(),
                ErrorReason.NOT_CONFIRMED,
                () -> failedFuture(EtcdError.NO_LEADER.exception()));
    }

    private EtcdNode locate(
            SelectedKeyspace keyspace, MethodDescriptor<?, ?> method, boolean needsLeader) {
        EtcdRoute route =
                ofDefault
                        .dispatcher()
                        .router()
                        .routeEtcd(keyspace, EtcdMethods.isForwardable(method));
        return switch (route) {
            case LOCAL -> {
                EtcdGroup group = groups.get(keyspace.group());
                group.availability().begin();
                yield ofDefault.in(keyspace, group, route);
            }
            case REPLICA, LOCAL_WITHOUT_REPLICA -> {
                if (needsLeader && !isHealthy(keyspace)) throw EtcdError.NO_LEADER.exception();
                yield ofDefault.in(keyspace, ofDefault.first(), route);
            }
            case LOCAL_LATER -> throw EtcdAvailability.turnedAway();
        };
    }

    /**
     * Whether a failure of {@link #locate} is temporary: it clears once a leader is elected, or
     * once this node has opened the keyspace's group.
     */
    private static boolean isWorthWaiting(StatusRuntimeException why) {
        return EtcdAvailability.isTurnedAway(why.getStatus())
                || EtcdError.NO_LEADER.is(why.getStatus());
    }

    /**
     * Authenticates the caller and selects its keyspace.
     *
     * <p>A port dedicated to one keyspace refuses a call whose header names a different keyspace.
     * This check comes after the check of the caller's permissions. Otherwise anyone could learn
     * which keyspace the port serves, by guessing names until a name is accepted.
     */
    private CompletableFuture<SelectedKeyspace> select(EtcdCaller caller) {
        Optional<String> wanted = caller.portKeyspace().or(caller::named);
        return caller.authenticate(access, GroupId.FIRST)
                .thenCompose(authorizer -> select(authorizer.selector(), wanted))
                .thenApply(keyspace -> {
                    if (wanted.equals(caller.named())) return keyspace;
                    throw ApiError.PERMISSION_DENIED.notDone("this port serves another keyspace");
                });
    }

    private static CompletableFuture<SelectedKeyspace> select(
            KeyspaceSelector selector, Optional<String> named) {
        var found = new CompletableFuture<SelectedKeyspace>();
        selector.select(
                named,
                found::completeExceptionally,
                keyspace -> found.complete(keyspace.orElse(SelectedKeyspace.DEFAULT)));
        return found;
    }

    private Optional<EtcdGroup> served(GroupId group) {
        return Optional.ofNullable(groups.get(group)).filter(EtcdGroup::serves);
    }

    /**
     * The keyspace that a health check asks about. On a port dedicated to one keyspace, a health
     * check needs no credential. The "not found" error therefore omits the keyspace's name, which
     * unauthenticated callers must not learn.
     */
    CompletableFuture<SelectedKeyspace> ofHealthCheck(EtcdCaller caller) {
        if (caller.portKeyspace().isEmpty()) return select(caller);
        String name = caller.portKeyspace().get();
        return access.rights()
                .select(name)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() ->
                        CompletableFuture.failedFuture(
                                ApiError.KEYSPACE_NOT_FOUND.notDone(
                                        "the keyspace of this port does not exist")));
    }

    /**
     * Whether this node can serve the keyspace. The keyspace's group must have a leader, and the
     * local replica, if there is one, must not be far behind. Always false if this node was removed
     * from the cluster, has lost its disk, or is fenced. A node is fenced when its site has stopped
     * serving because a standby site has taken over, or might have.
     */
    boolean isHealthy(SelectedKeyspace keyspace) {
        EtcdGroup first = ofDefault.first();
        if (first.isFenced() || first.isExcluded()) return false;
        return served(keyspace.group())
                .map(group -> group.hasLeader() && !group.availability().wasBehind())
                .orElseGet(
                        () -> ofDefault.dispatcher().router().hasLeaderElsewhere(keyspace.group()));
    }
}
