package io.quorate.auth;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.auth.audit.AuditLog;
import io.quorate.auth.limit.UserLimiter;
import io.quorate.auth.oidc.OidcSettings;
import io.quorate.call.AccessErrors;
import io.quorate.call.CallListener;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.core.access.User;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.transport.RemoteEnd;
import io.quorate.transport.Responses;
import io.quorate.v1.AccessPolicy;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Authentication and authorization on one node: creates the authorizer of each call, and holds what
 * all calls share. Runs on the event loop.
 */
public final class AccessControl {

    public static final long TICK_MILLIS = 100;

    private static final long TICKS_PER_MINUTE = 60_000 / TICK_MILLIS;

    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);

    public enum Port {
        CLIENTS,
        PEERS,
        /**
         * Not a network port. Marks the internal calls that this node makes to itself in order to
         * serve an etcd API call that another member forwarded.
         */
        FORWARDED_ETCD
    }

    /** An open stream whose caller's permissions are checked again from time to time. */
    public interface OpenStream {

        boolean hasExpired();

        /** Ends the stream if it is no longer allowed. */
        void reauthorize();
    }

    final CallListener calls;
    final Executor loop;
    private final InstantSource clock;
    private final KnownRights rights;
    private final RightsSync sync;
    private final Tokens tokens;
    private final Passwords passwords;
    final Authenticator authenticator;

    /**
     * Rate-limits a user's sign-outs and password changes. These calls need no permission, yet each
     * is costly: it adds a log entry to every consensus group, and flushes the store that holds the
     * users to disk.
     */
    final AttemptLimiter ownChanges =
            new AttemptLimiter("sign-outs and new passwords of this user", System::nanoTime);

    private final Set<OpenStream> streams = new LinkedHashSet<>();
    private Optional<EngineView> cluster = Optional.empty();

    private volatile Optional<OidcTokens> oidc = Optional.empty();
    private Optional<AuditLog> audit = Optional.empty();
    private Optional<UserLimiter> limiter = Optional.empty();
    private volatile boolean areUsersOn;
    private boolean isOpen;
    private boolean requiresUsers;
    private long authorizedVersion;
    private Members authorizedMembers = Members.NONE;
    private long ticks;
    private long awaitedIndex;

    /**
     * Creates the access control of one node.
     *
     * @param firstGroup passes requests to this node's replica of the consensus group that stores
     *     the users (group 1)
     * @param staleMax how long the node keeps authorizing calls from its possibly stale copy of the
     *     users, after losing touch with that group's leader; empty for no limit
     * @param passwordRounds the number of hash iterations for each new password
     */
    public AccessControl(
            Executor loop,
            long clusterId,
            Consumer<ReplicaInput> firstGroup,
            Supplier<Directory> directory,
            Optional<Duration> staleMax,
            int passwordRounds,
            InstantSource clock,
            CallListener calls) {
        this.calls = calls;
        this.rights = new KnownRights(directory);
        this.sync = new RightsSync(loop, firstGroup, System::nanoTime, staleMax);
        this.tokens = new Tokens(clusterId, loop, clock, System::nanoTime);
        this.passwords = new Passwords(loop, System::nanoTime, passwordRounds);
        this.authenticator = new Authenticator(rights, sync, tokens, clock);
        this.loop = loop;
        this.clock = clock;
    }

    /** Registers a consensus group's state, for use in authorizing calls. */
    public void add(GroupId group, KeyValueMachine state) {
        rights.add(group, state);
        areUsersOn = rights.first().isEnabled();
    }

    /**
     * Sets the consensus engine of group 1, the group that stores the cluster's metadata. That
     * engine tells this class the cluster's members and leader.
     */
    public void follow(EngineView first) {
        cluster = Optional.of(first);
    }

    public void remove(GroupId group) {
        rights.remove(group);
    }

    /**
     * Begins the authorization of one call. A call gets an authorizer even while authentication is
     * off, because authentication may be turned on before the call ends.
     *
     * <p>Throws a gRPC error if a client sends a {@link CallerHeader}. That header names the
     * original caller of a forwarded call, and only members may send it.
     */
    public CallAuthorizer authorizer(
            Port port, AccessPolicy policy, GroupId group, RemoteEnd remote, Metadata headers) {
        Optional<String> forwarded = Optional.ofNullable(headers.get(CallerHeader.KEY));
        if (port == Port.CLIENTS && forwarded.isPresent()) throw AccessErrors.of(Access.DENIED);
        Optional<CallerHeader> caller = forwarded.flatMap(CallerHeader::parse);
        String address =
                caller.map(CallerHeader::address)
                        .filter(forwardedFrom -> !forwardedFrom.isEmpty())
                        .orElseGet(remote::ipAddress);
        var permit = new Permit(rights, group, address);
        var authorizer = new CallAuthorizer(this, port, policy, remote, permit);
        caller.ifPresent(
                header -> authorizer.setCredential(new Credential.Forwarded(header.caller())));
        return authorizer;
    }

    /**
     * Whether authentication is on and the caller has not yet been authenticated. A caller who
     * sends an auth token counts as unauthenticated until this node has verified that token.
     */
    public boolean isUnauthenticated(ServerCall<?, ?> call, Optional<String> authorization) {
        return rights.first().isEnabled()
                && authenticator
                        .known(authorization, RemoteEnd.of(call))
                        .filter(authenticator::isSignedIn)
                        .isEmpty();
    }

    public CallListener calls() {
        return calls;
    }

    public boolean hasHomes() {
        return authenticator.hasHomes();
    }

    /**
     * The user that a call's credential identifies. Empty if it identifies nobody, or is a token
     * that this node has not verified yet.
     */
    public Optional<User> user(Optional<String> authorization, RemoteEnd remote) {
        return authenticator.known(authorization, remote).flatMap(authenticator::user);
    }

    /**
     * Verifies an auth token that this node has not seen before, and caches the result for {@link
     * #isUnauthenticated}.
     */
    public void verify(ServerCall<?, ?> call, Optional<String> authorization, Runnable then) {
        RemoteEnd remote = RemoteEnd.of(call);
        authenticator.read(
                authorization, remote, remote.ipAddress(), _ -> then.run(), _ -> then.run());
    }

    /**
     * An interceptor that refuses plain-text replication streams from other machines while
     * authentication is on, because anyone who opens such a stream can act as a member.
     */
    public ServerInterceptor linkGuard() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                RemoteEnd remote = RemoteEnd.of(call);
                if (!rights.first().isEnabled() || remote.isEncrypted() || isMember(remote))
                    return next.startCall(call, headers);
                Status why =
                        Status.PERMISSION_DENIED.withDescription(
                                "users are on, so members need TLS");
                return Responses.refuse(call, why.asRuntimeException());
            }
        };
    }

    /**
     * Whether a caller at the peer port is a current member of the cluster. Without TLS the caller
     * cannot be identified, so any caller from a loopback address counts as a member, and no other
     * caller does.
     */
    boolean isMember(RemoteEnd remote) {
        if (!remote.isEncrypted()) return remote.address().getAddress().isLoopbackAddress();
        return remote.node()
                .filter(NodeId::isValid)
                .map(NodeId::new)
                .flatMap(node -> cluster.flatMap(engine -> engine.members().find(node)))
                .isPresent();
    }

    public void opened(OpenStream stream) {
        streams.add(stream);
    }

    public void closed(OpenStream stream) {
        streams.remove(stream);
    }

    /**
     * Checks that open streams are still authorized. Checks all streams if the users' permissions
     * or the cluster's members have changed. Also checks, once a second, the streams whose
     * credential has expired.
     */
    public void tick() {
        boolean wasTooStale = sync.isTooStale();
        sync.tick(followsLeader());
        boolean isChanged =
                rights.first().version() != authorizedVersion || sync.isTooStale() != wasTooStale;
        authorizedVersion = rights.first().version();
        areUsersOn = rights.first().isEnabled();
        if (isChanged)
            limiter.ifPresent(limiter -> limiter.retain(rights.first().users()::containsKey));
        if (isChanged) warnIfOpen();
        oidc.ifPresent(OidcTokens::tick);
        if (oidc.isPresent() && ticks % TICKS_PER_MINUTE == 0)
            limiter.ifPresent(UserLimiter::forgetIdleExternalUsers);
        boolean isExpiryDue = ++ticks % 10 == 0 && rights.first().isEnabled();
        boolean areAllDue = haveMembersChanged() || isChanged;
        if (!areAllDue && !isExpiryDue) return;
        for (OpenStream stream : List.copyOf(streams)) {
            if (areAllDue || stream.hasExpired()) stream.reauthorize();
        }
    }

    private boolean haveMembersChanged() {
        Members before = authorizedMembers;
        authorizedMembers = cluster.map(EngineView::members).orElse(Members.NONE);
        return !authorizedMembers.equals(before);
    }

    private void warnIfOpen() {
        if (rights.first().isOpen() && !isOpen) {
            LOG.warn(
                    "anybody may manage users, because anonymous has the right root: finish with"
                            + " 'etcdctl auth enable', or 'kvctl user revoke-role anonymous root'");
        }
        isOpen = rights.first().isOpen();
    }

    /** Whether authentication was on when {@code tick()} last ran. Any thread may call this. */
    public boolean areUsersOn() {
        return areUsersOn;
    }

    /** Makes this node refuse anonymous callers. Call it before the first request is served. */
    public void requireUsers() {
        requiresUsers = true;
    }

    /** Accepts the tokens of an identity provider. Call it before the first request is served. */
    public void trust(OidcSettings provider) {
        oidc = Optional.of(new OidcTokens(provider, loop, clock, System::nanoTime));
        authenticator.trust(oidc.get());
    }

    /** The wall clock by which credentials expire. */
    public InstantSource clock() {
        return clock;
    }

    boolean requiresUsers() {
        return requiresUsers;
    }

    /** Sets the audit log, which records all calls. Set it before the first request is served. */
    public void setAudit(AuditLog log) {
        audit = Optional.of(log);
    }

    public Optional<AuditLog> audit() {
        return audit;
    }

    /**
     * Sets the limiter that enforces each user's request limits. Call this method before the first
     * request is served.
     */
    public void setLimiter(UserLimiter ofUsers) {
        limiter = Optional.of(ofUsers);
    }

    Optional<UserLimiter> limiter() {
        return limiter;
    }

    /**
     * Whether this node keeps up with group 1, the consensus group that stores the users. The node
     * must know the group's leader. It must also have applied the log up to {@code awaitedIndex}:
     * the commit index at the time this method last returned true.
     */
    private boolean followsLeader() {
        if (cluster.flatMap(EngineView::leader).isEmpty() || rights.appliedIndex() < awaitedIndex)
            return false;
        awaitedIndex = cluster.orElseThrow().commitIndex();
        return true;
    }

    public KnownRights rights() {
        return rights;
    }

    public RightsSync sync() {
        return sync;
    }

    public Tokens tokens() {
        return tokens;
    }

    public Passwords passwords() {
        return passwords;
    }

    /** Stops the threads that check tokens and passwords. Any thread may call this. */
    public void stop() {
        tokens.stop();
        passwords.stop();
        oidc.ifPresent(OidcTokens::stop);
    }
}
