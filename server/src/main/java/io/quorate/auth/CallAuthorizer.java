package io.quorate.auth;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.limit.CallUsage;
import io.quorate.call.AccessErrors;
import io.quorate.core.access.Access;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Privileges;
import io.quorate.core.access.Right;
import io.quorate.core.access.User;
import io.quorate.core.command.RequiredPermissions;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.RemoteEnd;
import io.quorate.v1.AccessPolicy;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.wire.AuthorizationHeader;

import java.util.Collections;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Authorizes one gRPC call. The decision rests on the access policy that the called method
 * declares, and on this node's current copy of the users and permissions. A call is checked when it
 * begins, at each request, and again while it stays open. Runs on the event loop.
 */
public final class CallAuthorizer {

    public sealed interface Verdict {

        record Allowed() implements Verdict {}

        /**
         * Refused by this node's copy of the permissions, which may be stale. The refusal is final
         * only after the node has caught up with the leader.
         */
        record Refused(StatusRuntimeException why) implements Verdict {}

        /**
         * The caller seems to lack a permission, but a later check will decide. This node catches
         * up with the leader, in case the permission was just granted, and then passes the request
         * on.
         *
         * <p>Two kinds of request get this verdict:
         *
         * <ul>
         *   <li>A batch in the streaming Pipeline RPC. Its operations are later checked one by one.
         *   <li>An exactly-once write. It could be the retry of a write that was applied while the
         *       caller still had the permission, and only the state machine can tell.
         * </ul>
         */
        record Doubtful() implements Verdict {}

        /**
         * A final refusal. Unlike with {@code Refused}, the node does not first catch up with the
         * leader.
         */
        record Rejected(StatusRuntimeException why) implements Verdict {}
    }

    private static final Verdict ALLOWED = new Verdict.Allowed();

    private final AccessControl node;
    private final Port port;
    final AccessPolicy policy;
    private final RemoteEnd remote;
    private final Permit permit;
    private Credential credential = new Credential.None();

    /**
     * Whether a request of this call has passed authorization. From then on, the caller's identity
     * must not change.
     */
    private boolean isBound;

    private long authorizedVersion;

    /** Whether the call's credential has been accepted, and its user recorded in {@code permit}. */
    private boolean isIdentified;

    CallAuthorizer(
            AccessControl node, Port port, AccessPolicy policy, RemoteEnd remote, Permit permit) {
        this.node = node;
        this.port = port;
        this.policy = policy;
        this.remote = remote;
        this.permit = permit;
    }

    public Permit permit() {
        return permit;
    }

    public GroupId group() {
        return permit.group();
    }

    /** Records the group to which the call was routed: the group that holds its keyspace. */
    public void setGroup(GroupId routed) {
        permit.setGroup(routed);
    }

    /** Starts the call, and records it in the audit log if this node has one. */
    public <Q, A> ServerCall.Listener<Q> audit(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return node.audit().isEmpty()
                ? next.startCall(call, headers)
                : new CallAuditor(node, this).start(call, headers, next);
    }

    /**
     * Tries to read the call's credential without waiting. Returns false if waiting is needed; then
     * call {@link #authenticate} instead.
     */
    public boolean authenticateAtOnce(Metadata headers) {
        if (port != Port.CLIENTS || policy == AccessPolicy.ACCESS_OPEN) return true;
        if (areUsersOn() || mayMissUsers(headers)) return false;
        credential = Authenticator.certificate(remote);
        return true;
    }

    /**
     * Whether the call has an authorization header, and this node has not caught up with the leader
     * since it started. The node must then catch up before it reads the credential. Otherwise it
     * might not know that authentication is on, and would ignore the header.
     */
    private boolean mayMissUsers(Metadata headers) {
        return !node.sync().hasCaughtUp() && headers.containsKey(AuthorizationHeader.KEY);
    }

    /**
     * Reads the call's credential. Runs {@code then} on success, and passes the error to {@code
     * refused} on failure. The callback can run later, because this node may first have to verify a
     * token, or fetch the latest users from the leader.
     */
    public void authenticate(
            Metadata headers, Consumer<StatusRuntimeException> refused, Runnable then) {
        Consumer<Credential> accept =
                shown -> {
                    credential = shown;
                    then.run();
                };
        Runnable read =
                () -> {
                    Optional<String> header =
                            Optional.ofNullable(headers.get(AuthorizationHeader.KEY));
                    if (!areUsersOn()) accept.accept(Authenticator.certificate(remote));
                    else node.authenticator.read(header, remote, permit.address(), refused, accept);
                };
        if (areUsersOn()) read.run();
        else node.sync().catchUp(_ -> read.run());
    }

    /**
     * Returns the selector that picks the keyspace for requests that name none. The choice can
     * depend on the calling user, so call this method only after the credential has been read.
     */
    public KeyspaceSelector selector() {
        boolean isBelieved = port == Port.CLIENTS || node.isMember(remote);
        return new KeyspaceSelector(node, isBelieved ? credential : new Credential.Invalid());
    }

    /** Begins to count the call toward its user's limits; empty if no limits apply. */
    public Optional<CallUsage> openUsage(ServerCall<?, ?> call) {
        if (node.limiter().isEmpty()) return Optional.empty();
        return limitedCaller().map(caller -> node.limiter().get().open(caller.user(), call));
    }

    /**
     * Prepares this node for the client's retry, and then runs {@code then}, which sends the client
     * an UNAUTHENTICATED error. Thread-safe.
     *
     * <p>If the caller uses an API key or a certificate, this node first fetches the latest users
     * from the leader. These credentials stay valid after their user signs out, so the error could
     * be this node's fault. A forwarded call includes how often the user has signed out. If this
     * node has missed a sign-out, it sends too low a count, and the receiving member refuses the
     * call.
     */
    public void prepareRetry(Runnable then) {
        boolean outlastsSignOut =
                credential instanceof Credential.ApiKey
                        || credential instanceof Credential.Certificate;
        if (isIdentified && outlastsSignOut)
            node.loop.execute(() -> node.sync().catchUp(_ -> then.run()));
        else then.run();
    }

    void setCredential(Credential shown) {
        credential = shown;
    }

    public boolean isIdentified() {
        return isIdentified;
    }

    public boolean isBound() {
        return isBound;
    }

    public boolean hasExpired() {
        return node.authenticator.hasExpired(credential);
    }

    /**
     * Whether the call must be authorized again: users or permissions have changed, this node's
     * copy of them is too stale, or the call's token has expired.
     */
    public boolean isOutdated() {
        return authorizedVersion != accounts().version()
                || hasExpired()
                || node.sync().isTooStale();
    }

    /**
     * Records that a request of this call has passed authorization. From now on, the caller's
     * identity must not change.
     */
    public void admitted() {
        isBound = true;
        if (areUsersOn()
                && policy != AccessPolicy.ACCESS_OPEN
                && permit.caller().filter(Caller::isAnonymous).isPresent())
            node.calls.anonymousRequest();
    }

    /** The caller's user name, if known. For a deleted user, "#" followed by the user's id. */
    Optional<String> userName() {
        if (isIdentified) return permit.caller().map(this::nameOf);
        boolean isByCertificate =
                policy == AccessPolicy.ACCESS_FIRST_USER
                        || (policy != AccessPolicy.ACCESS_OPEN && !areUsersOn());
        return remote.user().filter(_ -> isByCertificate);
    }

    /** The node that made or forwarded the call; empty if a client has called directly. */
    String viaNode() {
        boolean isOfNode = port != Port.CLIENTS || permit.caller().isEmpty();
        return isOfNode ? remote.node().orElseGet(remote::ipAddress) : "";
    }

    private String nameOf(Caller caller) {
        return accounts().user(caller).map(User::name).orElseGet(() -> "#" + caller.user());
    }

    /**
     * Limits how often a user can change their own account, by setting a password or signing out.
     * Counts this call if it is such a change, and returns the error to send if the user has
     * exceeded the limit.
     */
    public Optional<StatusRuntimeException> chargeOwnChange() {
        if (policy != AccessPolicy.ACCESS_ROOT_OR_SELF) return Optional.empty();
        return limitedCaller()
                .flatMap(caller -> node.ownChanges.take(Long.toString(caller.user())));
    }

    /** The caller, if per-user limits apply to it. Root and calls on the peer port are exempt. */
    private Optional<Caller> limitedCaller() {
        if (port == Port.PEERS || !isIdentified) return Optional.empty();
        Predicate<Privileges> isRoot = user -> user.has(Right.ROOT);
        return permit.caller()
                .filter(caller -> accounts().authorize(caller, isRoot) != Access.ALLOWED);
    }

    private Accounts accounts() {
        return node.rights().newest(group());
    }

    private boolean areUsersOn() {
        return accounts().isEnabled();
    }

    /**
     * Authorizes the call and, if present, one of its requests.
     *
     * @param permissions tests whether the user's permissions cover the request. Used only if the
     *     required permissions depend on the request's content, for example on its keys
     */
    public <Q> Verdict authorize(
            Optional<Q> request, BiPredicate<RequestPermissions, Q> permissions) {
        authorizedVersion = accounts().version();
        boolean isForwarded = credential instanceof Credential.Forwarded;
        boolean isAlwaysChecked =
                policy == AccessPolicy.ACCESS_MEMBER || policy == AccessPolicy.ACCESS_FIRST_USER;
        if (!isAlwaysChecked && !areUsersOn()) return whileUsersAreOff();
        // The "open" flag turns authentication on and gives anonymous callers the root role, so
        // that they can create the first users. Refuse the flag if this node is configured to
        // reject anonymous callers, because everyone would then be locked out.
        if (node.requiresUsers()
                && request.orElse(null) instanceof EnableAuthRequest enable
                && enable.getOpen()) return new Verdict.Rejected(AccessErrors.usersRequired());
        if (isOfNonMember()) return new Verdict.Refused(AccessErrors.notMember());
        if (port != Port.CLIENTS && !isForwarded) return ofNode();
        KnownRights known = node.rights();
        return switch (policy) {
            case ACCESS_OPEN -> group().isFirst() ? ALLOWED : rejected(Access.UNAUTHENTICATED);
            case ACCESS_FIRST_USER ->
                    group().isFirst() && (isForwarded || isLocalOrRoot())
                            ? ALLOWED
                            : rejected(Access.DENIED);
            case ACCESS_SIGNED_IN_OR_NODE ->
                    hasOnlyNodeCertificate()
                            ? ofNodeAsClient()
                            : ofUser(RequiredPermissions::isSignedIn);
            case ACCESS_SIGNED_IN -> ofUser(RequiredPermissions::isSignedIn);
            case ACCESS_KEYS, ACCESS_ROOT_OR_SELF ->
                    request.map(present -> ofRequest(present, permissions))
                            .orElseGet(() -> ofUser(RequiredPermissions::isSignedIn));
            case ACCESS_IN_GROUP ->
                    ofUser(user ->
                            RequiredPermissions.isSignedIn(user)
                                    && known.sharesGroup(user, group()));
            case ACCESS_LEASE ->
                    ofUser(user -> user.has(Right.LEASE) && known.sharesGroup(user, group()));
            case ACCESS_OPERATE_OR_OWN ->
                    ofUser(user -> user.has(Right.OPERATE) || known.ownsGroup(user, group()));
            case ACCESS_OBSERVE -> ofUser(user -> user.has(Right.OBSERVE));
            case ACCESS_OPERATE, ACCESS_RECOVER -> ofUser(user -> user.has(Right.OPERATE));
            case ACCESS_BACKUP -> ofUser(user -> user.has(Right.BACKUP));
            case ACCESS_ROOT -> ofUser(user -> user.has(Right.ROOT));
            case ACCESS_MEMBER, ACCESS_POLICY_UNSPECIFIED, UNRECOGNIZED -> rejected(Access.DENIED);
        };
    }

    /**
     * Checks that the call's credential is valid, without checking any permission. A forwarded call
     * must also have come from a member of the cluster.
     *
     * <p>This is enough to recheck an open watch. If the user loses the permission to read the
     * watched keys, the replica ends the watch itself, at the exact revision of that loss.
     */
    public Verdict checkCredential() {
        if (!areUsersOn()) return whileUsersAreOff();
        if (isOfNonMember()) return new Verdict.Refused(AccessErrors.notMember());
        return identify().orElse(ALLOWED);
    }

    /** Whether the call came to the peer port from a node that is no member of the cluster. */
    private boolean isOfNonMember() {
        return port != Port.CLIENTS && !node.isMember(remote);
    }

    /**
     * The verdict while authentication is off. Every call is allowed, unless this node is
     * configured to refuse anonymous callers. Such a node still allows the methods that need no
     * sign-in, and the status call, which joining nodes and kvctl need.
     */
    private Verdict whileUsersAreOff() {
        boolean isOpen =
                policy == AccessPolicy.ACCESS_OPEN
                        || policy == AccessPolicy.ACCESS_SIGNED_IN_OR_NODE;
        return isOpen || !node.requiresUsers()
                ? ALLOWED
                : new Verdict.Refused(AccessErrors.usersRequired());
    }

    private boolean isLocalOrRoot() {
        return remote.address().getAddress().isLoopbackAddress()
                || (remote.user().equals(Optional.of(User.ROOT))
                        && Collections.disjoint(
                                node.rights().first().revokedCertificates(),
                                remote.fingerprints()));
    }

    private boolean hasOnlyNodeCertificate() {
        return remote.node().isPresent() && credential instanceof Credential.Certificate;
    }

    /**
     * Authorizes another node that calls the client port with only its node certificate. If that
     * node is not a member of the cluster, it is treated as the anonymous user instead of being
     * refused, because a node must be able to ask for the cluster's status before it has joined.
     */
    private Verdict ofNodeAsClient() {
        if (node.isMember(remote)) return ofNode();
        permit.setCaller(Optional.of(Caller.ANONYMOUS));
        return group().isFirst() ? ALLOWED : refused(Access.DENIED);
    }

    /**
     * Authorizes a call that another node makes on its own behalf, not for a user. Only the methods
     * meant for members are allowed.
     */
    private Verdict ofNode() {
        if (policy != AccessPolicy.ACCESS_MEMBER && policy != AccessPolicy.ACCESS_SIGNED_IN_OR_NODE)
            return rejected(Access.DENIED);
        permit.setCaller(Optional.empty());
        return ALLOWED;
    }

    /**
     * Authorizes one request. If the caller lacks a permission, the request is refused. Two kinds
     * of request get {@link Verdict.Doubtful} instead, and are decided later:
     *
     * <ul>
     *   <li>A batch in the streaming Pipeline RPC. Its operations are checked one by one.
     *   <li>An exactly-once write. It could be the retry of a write that already succeeded, and
     *       only the state machine can tell.
     * </ul>
     */
    private <Q> Verdict ofRequest(Q request, BiPredicate<RequestPermissions, Q> permissions) {
        // To set a password, a user other than root must have signed in with the old password,
        // which the sign-in token proves. Otherwise someone who stole an API key or certificate
        // could set a password, and keep access after the stolen credential is revoked.
        boolean knowsPassword =
                credential instanceof Credential.Token
                        || credential instanceof Credential.Forwarded;
        if (request instanceof SetPasswordRequest && !knowsPassword)
            return ofUser(user -> user.has(Right.ROOT));
        Verdict verdict = ofUser(user -> permissions.test(permissionsOf(user), request));
        if (verdict instanceof Verdict.Allowed) return verdict;
        Verdict lenient =
                ofUser(user ->
                        request instanceof PipelineRequest
                                ? RequiredPermissions.isSignedIn(user)
                                : permissionsOf(user).isLeftToTheLog(request));
        return lenient instanceof Verdict.Allowed ? new Verdict.Doubtful() : verdict;
    }

    private RequestPermissions permissionsOf(Privileges user) {
        return new RequestPermissions(user, node.rights(), group());
    }

    private Verdict ofUser(Predicate<Privileges> required) {
        Optional<Verdict> refusal = identify();
        if (refusal.isPresent()) return refusal.get();
        KnownRights known = node.rights();
        Predicate<Privileges> mayCall = user -> known.sees(user, group()) && required.test(user);
        Access access = known.authorize(accounts(), permit.caller().orElseThrow(), mayCall);
        return access == Access.ALLOWED ? ALLOWED : refused(access);
    }

    /**
     * Authenticates the caller, and records it in {@code permit} for later permission checks.
     * Returns the refusal, if any.
     */
    private Optional<Verdict> identify() {
        if (node.sync().isTooStale() && !isOfRecovery())
            return Optional.of(new Verdict.Rejected(AccessErrors.notConfirmed()));
        Optional<Caller> caller = node.authenticator.caller(credential);
        if (node.requiresUsers()) caller = caller.filter(user -> !user.isAnonymous());
        if (caller.isEmpty() || (isBound && !caller.equals(permit.caller())))
            return Optional.of(refused(Access.UNAUTHENTICATED));
        permit.setCaller(caller);
        isIdentified = true;
        return Optional.empty();
    }

    /**
     * Whether the called method is one that an operator needs during an outage, for example to see
     * why there is no leader, or to promote a standby site. A member that has had no leader for a
     * long time allows only these methods, because its copy of the permissions could be outdated.
     */
    private boolean isOfRecovery() {
        return policy == AccessPolicy.ACCESS_SIGNED_IN_OR_NODE
                || policy == AccessPolicy.ACCESS_OBSERVE
                || policy == AccessPolicy.ACCESS_RECOVER;
    }

    private static Verdict refused(Access why) {
        return new Verdict.Refused(AccessErrors.of(why));
    }

    private static Verdict rejected(Access why) {
        return new Verdict.Rejected(AccessErrors.of(why));
    }
}
