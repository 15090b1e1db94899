package io.quorate.auth;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.health.v1.HealthGrpc;
import io.quorate.auth.audit.AuditLine;
import io.quorate.auth.audit.AuditLog;
import io.quorate.auth.audit.AuditedCall;
import io.quorate.call.AccessErrors;
import io.quorate.call.CallListener;
import io.quorate.core.access.User;
import io.quorate.transport.Responses;
import io.quorate.v1.SignInRequest;

import java.util.Optional;

/** Adds one call to the audit log, and identifies its caller. Runs on the event loop. */
final class CallAuditor implements AuditedCall.Origin {

    private final AccessControl node;
    private final CallAuthorizer authorizer;
    private Optional<String> signingIn = Optional.empty();

    CallAuditor(AccessControl node, CallAuthorizer authorizer) {
        this.node = node;
        this.authorizer = authorizer;
    }

    /** Starts the call, or refuses it if it must be audited and the audit log is not writable. */
    <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName()))
            return next.startCall(call, headers);
        AuditLog log = node.audit().orElseThrow();
        var audited = new AuditedCall<>(log, call, this);
        if (!needsLine() || log.file().isWritable())
            return audited.listener(next.startCall(audited, headers));
        node.calls.refused(CallListener.Refusal.AUDIT_FAILING);
        return Responses.refuse(audited, AccessErrors.auditFailing());
    }

    /**
     * Whether the call must be refused while the audit log cannot be written. That is true of
     * sign-in and admin calls.
     */
    private boolean needsLine() {
        return switch (authorizer.policy) {
            case ACCESS_OPEN,
                    ACCESS_FIRST_USER,
                    ACCESS_ROOT,
                    ACCESS_ROOT_OR_SELF,
                    ACCESS_OPERATE,
                    ACCESS_OPERATE_OR_OWN,
                    ACCESS_RECOVER,
                    ACCESS_BACKUP ->
                    true;
            case ACCESS_SIGNED_IN,
                    ACCESS_SIGNED_IN_OR_NODE,
                    ACCESS_IN_GROUP,
                    ACCESS_KEYS,
                    ACCESS_LEASE,
                    ACCESS_OBSERVE,
                    ACCESS_MEMBER,
                    ACCESS_POLICY_UNSPECIFIED,
                    UNRECOGNIZED ->
                    false;
        };
    }

    /**
     * Notes who is signing in, but only if that user exists. An unknown name may be a password
     * typed into the wrong field.
     */
    @Override
    public void requested(Object request) {
        if (request instanceof SignInRequest signIn)
            signingIn = node.rights().first().named(signIn.getUser()).map(User::name);
    }

    @Override
    public AuditLine addTo(AuditLine line) {
        String user = signingIn.or(authorizer::userName).orElse("");

        return line.text("user", user)
                .text("address", authorizer.permit().address())
                .text("via", authorizer.viaNode());
    }
}
