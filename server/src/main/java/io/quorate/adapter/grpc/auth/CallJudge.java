package io.quorate.adapter.grpc.auth;

import io.grpc.StatusRuntimeException;
import io.quorate.adapter.grpc.call.AccessErrors;
import io.quorate.adapter.grpc.transport.RemoteEnd;
import io.quorate.core.access.Access;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Privileges;
import io.quorate.core.access.Right;
import io.quorate.core.access.User;
import io.quorate.core.command.Command;
import io.quorate.core.command.Demands;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.AccessPolicy;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.SetPasswordRequest;

import java.util.Collections;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides on one call by its method's policy and the rights that this node knows now: when the call
 * begins, at each request, and while it stays open. On the loop.
 */
final class CallJudge {

    /** The decision. */
    sealed interface Verdict {

        record Allowed() implements Verdict {}

        /** The refusal is final only when this node has caught up with the leader. */
        record Refused(StatusRuntimeException why) implements Verdict {}

        /**
         * A right is missing, and something later refuses what needs it. A catch-up may bring it.
         */
        record Doubtful() implements Verdict {}

        /** No change of the rights can allow the call. */
        record Rejected(StatusRuntimeException why) implements Verdict {}
    }

    private static final Verdict ALLOWED = new Verdict.Allowed();

    private final AccessControl node;
    private final AccessControl.Port port;
    private final AccessPolicy policy;
    private final GroupId group;
    private final RemoteEnd remote;
    private final Permit permit;
    private Credential credential = new Credential.None();

    /** Whether a request was let in. From then on the caller stays who it is. */
    private boolean isBound;

    private long judgedVersion;

    /** Whether the credential has proved the permit's caller. */
    private boolean isIdentified;

    CallJudge(
            AccessControl node,
            AccessControl.Port port,
            AccessPolicy policy,
            GroupId group,
            RemoteEnd remote,
            String address) {
        this.node = node;
        this.port = port;
        this.policy = policy;
        this.group = group;
        this.remote = remote;
        this.permit =
                new Permit(
                        node.rights(),
                        group,
                        address,
                        Optional.of(Caller.ANONYMOUS),
                        Command.Purpose.DIRECT);
    }

    Permit permit() {
        return permit;
    }

    void setCredential(Credential shown) {
        credential = shown;
    }

    boolean isIdentified() {
        return isIdentified;
    }

    boolean isBound() {
        return isBound;
    }

    boolean hasExpired() {
        return credential instanceof Credential.Token token && node.tokens().hasExpired(token);
    }

    /** Whether the last decision may no longer hold. */
    boolean isOutdated() {
        return judgedVersion != node.rights().newest(group).version()
                || hasExpired()
                || node.sync().isTooStale();
    }

    /** A request was let in. */
    void admitted() {
        isBound = true;
        if (areUsersOn()
                && policy != AccessPolicy.ACCESS_OPEN
                && permit.caller().filter(Caller::isAnonymous).isPresent())
            node.calls().anonymousRequest();
    }

    /** Who calls, as far as that is known. A user that was deleted has only its number. */
    Optional<String> userName() {
        if (isIdentified) {
            return permit.caller()
                    .map(Caller::user)
                    .map(
                            number ->
                                    Optional.ofNullable(
                                                    node.rights().newest(group).users().get(number))
                                            .map(User::name)
                                            .orElse("#" + number));
        }
        boolean isByCertificate =
                policy == AccessPolicy.ACCESS_FIRST_USER
                        || (policy != AccessPolicy.ACCESS_OPEN && !areUsersOn());
        return remote.user().filter(_ -> isByCertificate);
    }

    /** Counts a change that a user makes to itself, or else returns its refusal. */
    Optional<StatusRuntimeException> chargeOwnChange() {
        if (policy != AccessPolicy.ACCESS_ROOT_OR_SELF) return Optional.empty();
        return limitedCaller()
                .flatMap(caller -> node.ownChanges().take(Long.toString(caller.user())));
    }

    /** The caller, if the limits for each user hold for it. */
    Optional<Caller> limitedCaller() {
        if (port != AccessControl.Port.CLIENTS || !isIdentified) return Optional.empty();
        return permit.caller()
                .filter(
                        caller ->
                                node.rights()
                                                .newest(group)
                                                .judge(caller, user -> user.has(Right.ROOT))
                                        != Access.ALLOWED);
    }

    boolean areUsersOn() {
        return node.rights().newest(group).isEnabled();
    }

    /** Judges the call, and one of its requests if it has come. */
    Verdict judge(Optional<Object> request) {
        judgedVersion = node.rights().newest(group).version();
        boolean isOfPeer = port == AccessControl.Port.PEERS;
        boolean isForwarded = credential instanceof Credential.Forwarded;
        boolean isAlwaysJudged =
                policy == AccessPolicy.ACCESS_MEMBER || policy == AccessPolicy.ACCESS_FIRST_USER;
        if (!isAlwaysJudged && !areUsersOn()) return whileUsersAreOff();
        // Only anonymous could go on after that, and this node would refuse it.
        if (node.requiresUsers()
                && request.orElse(null) instanceof EnableAuthRequest enable
                && enable.getOpen()) return new Verdict.Rejected(AccessErrors.usersRequired());
        if (isOfPeer && !node.isMember(remote))
            return new Verdict.Refused(AccessErrors.notMember());
        if (isOfPeer && !isForwarded) return ofNode();
        return switch (policy) {
            case ACCESS_OPEN -> group.isFirst() ? ALLOWED : rejected(Access.UNAUTHENTICATED);
            case ACCESS_FIRST_USER ->
                    group.isFirst() && (isForwarded || isLocalOrRoot())
                            ? ALLOWED
                            : rejected(Access.DENIED);
            case ACCESS_SIGNED_IN_OR_NODE ->
                    hasOnlyNodeCertificate() ? ofNodeAsClient() : ofUser(Demands::isSignedIn);
            case ACCESS_SIGNED_IN -> ofUser(Demands::isSignedIn);
            case ACCESS_KEYS, ACCESS_ROOT_OR_SELF ->
                    request.map(this::ofRequest).orElseGet(() -> ofUser(Demands::isSignedIn));
            case ACCESS_LEASE -> ofUser(user -> user.has(Right.LEASE));
            case ACCESS_OBSERVE -> ofUser(user -> user.has(Right.OBSERVE));
            case ACCESS_OPERATE, ACCESS_RECOVER -> ofUser(user -> user.has(Right.OPERATE));
            case ACCESS_BACKUP -> ofUser(user -> user.has(Right.BACKUP));
            case ACCESS_ROOT -> ofUser(user -> user.has(Right.ROOT));
            case ACCESS_MEMBER, ACCESS_POLICY_UNSPECIFIED, UNRECOGNIZED -> rejected(Access.DENIED);
        };
    }

    /**
     * Judges only the credential. The replica ends a watch that has lost its right, at the exact
     * revision.
     */
    Verdict judgeCredential() {
        return areUsersOn() ? identify().orElse(ALLOWED) : whileUsersAreOff();
    }

    /** The status stays open, because nodes that join and kvctl ask for it. */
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
     * A node that wants to join has to ask for the status. Neither it nor a removed one learns more
     * than anonymous.
     */
    private Verdict ofNodeAsClient() {
        if (node.isMember(remote)) return ofNode();
        permit.setCaller(Optional.of(Caller.ANONYMOUS));
        return group.isFirst() ? ALLOWED : refused(Access.DENIED);
    }

    /** A node is never a user. */
    private Verdict ofNode() {
        if (policy != AccessPolicy.ACCESS_MEMBER && policy != AccessPolicy.ACCESS_SIGNED_IN_OR_NODE)
            return rejected(Access.DENIED);
        permit.setCaller(Optional.empty());
        return ALLOWED;
    }

    /** The operations of a pipeline are refused one by one, and numbered writes by the log. */
    private Verdict ofRequest(Object request) {
        // Else a stolen key or certificate could make a password that outlives its revocation.
        boolean knowsPassword =
                credential instanceof Credential.Token
                        || credential instanceof Credential.Forwarded;
        if (request instanceof SetPasswordRequest && !knowsPassword)
            return ofUser(user -> user.has(Right.ROOT));
        Verdict verdict = ofUser(user -> demands(user).areMet(request));
        if (verdict instanceof Verdict.Allowed) return verdict;
        Verdict lenient =
                ofUser(
                        user ->
                                request instanceof PipelineRequest
                                        ? Demands.isSignedIn(user)
                                        : demands(user).isLeftToTheLog(request));
        return lenient instanceof Verdict.Allowed ? new Verdict.Doubtful() : verdict;
    }

    private RequestDemands demands(Privileges user) {
        return new RequestDemands(user, node.rights(), group);
    }

    private Verdict ofUser(Predicate<Privileges> demands) {
        Optional<Verdict> refusal = identify();
        if (refusal.isPresent()) return refusal.get();
        Access access =
                node.rights()
                        .judge(
                                node.rights().newest(group),
                                permit.caller().orElseThrow(),
                                user -> node.rights().sees(user, group) && demands.test(user));
        return access == Access.ALLOWED ? ALLOWED : refused(access);
    }

    /** Puts the caller into the permit, or says why the credential does not count. */
    private Optional<Verdict> identify() {
        if (credential
                instanceof Credential.Unchecked(Credential shown, StatusRuntimeException why)) {
            // The audit log names the user.
            node.authenticator().caller(shown).ifPresent(this::setCaller);
            return Optional.of(new Verdict.Rejected(why));
        }
        if (node.sync().isTooStale() && !isOfRecovery())
            return Optional.of(new Verdict.Rejected(AccessErrors.notConfirmed()));
        Optional<Caller> caller = node.authenticator().caller(credential);
        if (node.requiresUsers()) caller = caller.filter(its -> !its.isAnonymous());
        if (caller.isEmpty() || (isBound && !caller.equals(permit.caller())))
            return Optional.of(refused(Access.UNAUTHENTICATED));
        setCaller(caller.get());
        return Optional.empty();
    }

    private void setCaller(Caller caller) {
        permit.setCaller(Optional.of(caller));
        isIdentified = true;
    }

    /** An operator must be able to see why a member has no leader, and to promote its site. */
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
