package io.quorate.auth;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.CallAuthorizer.Verdict;
import io.quorate.auth.audit.AuditLine;
import io.quorate.call.CallFailedException;
import io.quorate.call.CallListener;
import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.RemoteEnd;
import io.quorate.v1.AccessPolicy;
import io.quorate.v1.ErrorReason;
import io.quorate.wire.AuthorizationHeader;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Authorizes HTTP requests by the same rules as gRPC calls. Thread-safe. Each future completes on
 * the event loop, with the user's name or a {@link CallFailedException}.
 */
public record PageAuthorizer(AccessControl node, Executor loop) {

    /** The path and the sender of an HTTP request. The secret is a token or an API key. */
    public record Request(String path, InetAddress address, Optional<String> secret) {

        /** Omits the secret, because this text may reach a log. */
        @Override
        public String toString() {
            return path;
        }
    }

    /**
     * Requires a signed-in user, as the Status RPC does. A node that has long been without a leader
     * refuses most calls, because its copy of the permissions could be outdated. This check is
     * exempt from that rule, so that the web console still opens on such a node.
     */
    public CompletionStage<String> requireUser(Request request) {
        return require(AccessPolicy.ACCESS_SIGNED_IN_OR_NODE, request);
    }

    public CompletionStage<String> requireObserver(Request request) {
        return require(AccessPolicy.ACCESS_OBSERVE, request);
    }

    private CompletionStage<String> require(AccessPolicy policy, Request request) {
        var user = new CompletableFuture<String>();
        loop.execute(() -> new PageCheck(policy, request, user).begin());
        return user;
    }

    private final class PageCheck {

        private final Request request;
        private final CompletableFuture<String> user;
        private final RemoteEnd remote;
        private final CallAuthorizer authorizer;

        PageCheck(AccessPolicy policy, Request request, CompletableFuture<String> user) {
            this.request = request;
            this.user = user;
            this.remote = RemoteEnd.plain(new InetSocketAddress(request.address(), 0));
            this.authorizer =
                    node.authorizer(Port.CLIENTS, policy, GroupId.FIRST, remote, new Metadata());
        }

        void begin() {
            Optional<String> header = request.secret().map(AuthorizationHeader::text);
            String address = remote.ipAddress();
            node.authenticator.read(header, remote, address, this::refuse, this::authorize);
        }

        /**
         * Authorizes the request. If the first check fails, this node fetches the latest users and
         * permissions from the leader, and checks again. If the fetch fails, the second check uses
         * the old permissions and could refuse a valid request. That is acceptable, because the
         * user can reload the page.
         */
        private void authorize(Credential credential) {
            authorizer.setCredential(credential);
            if (whyNot().isEmpty()) admit();
            else node.sync().catchUp(_ -> whyNot().ifPresentOrElse(this::refuse, this::admit));
        }

        private Optional<StatusRuntimeException> whyNot() {
            return switch (authorizer.authorize(Optional.empty(), (_, _) -> false)) {
                case Verdict.Allowed(), Verdict.Doubtful() -> Optional.empty();
                case Verdict.Refused(StatusRuntimeException why) -> Optional.of(why);
                case Verdict.Rejected(StatusRuntimeException why) -> Optional.of(why);
            };
        }

        private void admit() {
            authorizer.admitted();
            user.complete(authorizer.userName().orElse(""));
        }

        private void refuse(StatusRuntimeException why) {
            ErrorReason reason = GrpcErrors.detail(why).getReason();
            CallListener.Refusal.ofCode(why.getStatus().getCode().name())
                    .ifPresent(node.calls::refused);
            var line =
                    new AuditLine()
                            .text("user", authorizer.userName().orElse(""))
                            .text("address", remote.ipAddress())
                            .text("call", request.path())
                            .text("outcome", reason.name());
            node.audit().ifPresent(log -> log.file().add(line));
            user.completeExceptionally(new CallFailedException(why));
        }
    }
}
