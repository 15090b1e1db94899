package io.quorate.auth;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.AccessControl.Port;
import io.quorate.call.AccessErrors;
import io.quorate.core.access.Access;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.RemoteEnd;
import io.quorate.v1.AccessPolicy;
import io.quorate.v1.KvGrpc;
import io.quorate.wire.AuthorizationHeader;
import io.quorate.wire.MemberHeader;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Starts each call at one port, with the checks of its method's policy. On the loop. */
final class PortGuard implements ServerInterceptor {

    /** What {@link AccessControl#checkSignIn} has found in the call of a stranger. */
    static final Context.Key<Credential> CHECKED = Context.key("checked credential");

    private static final String GET = KvGrpc.getGetMethod().getFullMethodName();
    private static final String PUT = KvGrpc.getPutMethod().getFullMethodName();

    private final AccessControl node;
    private final Port port;
    private final Policies policies;
    private final Function<Metadata, GroupId> groupOf;

    PortGuard(
            AccessControl node, Port port, Policies policies, Function<Metadata, GroupId> groupOf) {
        this.node = node;
        this.port = port;
        this.policies = policies;
        this.groupOf = groupOf;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        GroupId group;
        try {
            group = groupOf.apply(headers);
            if (port == Port.CLIENTS && headers.containsKey(CallerHeader.KEY))
                throw AccessErrors.of(Access.DENIED);
        } catch (StatusRuntimeException refusal) {
            call.close(refusal.getStatus(), refusal.getTrailers());
            return new ServerCall.Listener<>() {};
        }
        if (!mayDefer(call.getMethodDescriptor().getFullMethodName()))
            return guard(group, call, headers, next);
        Optional<Credential> credential = Optional.empty();
        if (node.rights().newest(group).isEnabled()) {
            // The guard refuses a stranger before its request takes memory.
            credential = node.authenticator().known(headers, RemoteEnd.of(call));
            if (credential.isEmpty() || !node.authenticator().isSignedIn(credential.get()))
                return guard(group, call, headers, next);
        }
        return new DeferredCall<>(this, group, credential, call, headers, next);
    }

    /** The audit log and the limits for users follow a call from its start to its end. */
    private boolean mayDefer(String method) {
        return port == Port.CLIENTS
                && (method.equals(GET) || method.equals(PUT))
                && node.audit().isEmpty()
                && node.limiter().isEmpty();
    }

    /**
     * The permit of a deferred call; empty if it has to wait for something, or is not allowed.
     *
     * @param shown empty if users were off when the call began
     */
    Optional<Permit> admit(
            GroupId group,
            Optional<Credential> shown,
            ServerCall<?, ?> call,
            Metadata headers,
            Object request) {
        if (!node.rights().newest(group).isEnabled() && !node.requiresUsers()) {
            if (headers.containsKey(AuthorizationHeader.KEY)) return Optional.empty();
            if (group.isFirst() && isServedHere(call, headers))
                return Optional.of(Permit.ANONYMOUS);
        }
        RemoteEnd remote = RemoteEnd.of(call);
        Optional<Credential> credential =
                shown.isPresent() ? shown : node.authenticator().known(headers, remote);
        if (credential.isEmpty()) return Optional.empty();
        AccessPolicy policy = policies.of(call.getMethodDescriptor());
        var authorizer =
                new CallAuthorizer(
                        node, port, policy, group, remote, node.address(headers, remote));
        authorizer.setCredential(credential.get());
        if (!(authorizer.authorize(Optional.of(request)) instanceof CallAuthorizer.Verdict.Allowed))
            return Optional.empty();
        authorizer.admitted();
        return Optional.of(authorizer.permit());
    }

    /** A forwarded call needs its client's address, for the audit log of the other member. */
    private boolean isServedHere(ServerCall<?, ?> call, Metadata headers) {
        return (node.leads() || call.getMethodDescriptor().getFullMethodName().equals(GET))
                && !headers.containsKey(MemberHeader.KEY);
    }

    /** Starts a call that is judged at each of its steps. */
    <Q, A> ServerCall.Listener<Q> guard(
            GroupId group, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        AccessPolicy policy = policies.of(call.getMethodDescriptor());
        RemoteEnd remote = RemoteEnd.of(call);
        Optional<CallerHeader> forwarded =
                Optional.ofNullable(headers.get(CallerHeader.KEY)).flatMap(CallerHeader::parse);
        String address =
                forwarded
                        .map(CallerHeader::address)
                        .filter(its -> !its.isEmpty())
                        .orElseGet(() -> node.address(headers, remote));
        var authorizer = new CallAuthorizer(node, port, policy, group, remote, address);
        ServerCallHandler<Q, A> judged =
                (audited, _) -> authorize(policy, authorizer, forwarded, audited, headers, next);
        if (node.audit().isEmpty()) return judged.startCall(call, headers);
        var auditor = new CallAuditor(node, authorizer, port, remote);
        return auditor.start(policy, call, headers, judged);
    }

    private <Q, A> ServerCall.Listener<Q> authorize(
            AccessPolicy policy,
            CallAuthorizer authorizer,
            Optional<CallerHeader> forwarded,
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> next) {
        var guarded = new GuardedCall<>(node, authorizer, call);
        Consumer<Credential> begin = credential -> guarded.begin(credential, headers, next);
        if (forwarded.isPresent()) begin.accept(new Credential.Forwarded(forwarded.get().caller()));
        else if (port == Port.PEERS || policy == AccessPolicy.ACCESS_OPEN)
            begin.accept(new Credential.None());
        else if (CHECKED.get() != null) begin.accept(CHECKED.get());
        else {
            RemoteEnd remote = RemoteEnd.of(call);
            String address = authorizer.permit().address();
            Runnable authenticate =
                    () -> {
                        if (authorizer.areUsersOn())
                            node.authenticator()
                                    .read(headers, remote, address, guarded::refuse, begin);
                        else begin.accept(Authenticator.certificate(remote));
                    };
            // A new member does not know yet that users are on, and must not ignore a secret.
            boolean mayBeOn =
                    !authorizer.areUsersOn()
                            && !node.sync().hasCaughtUp()
                            && headers.containsKey(AuthorizationHeader.KEY);
            if (mayBeOn) node.sync().catchUp(_ -> authenticate.run());
            else authenticate.run();
        }
        return guarded;
    }
}
