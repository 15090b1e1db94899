package io.quorate.client;

import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.AddressRequest;
import io.quorate.client.internal.call.MemberLinks;
import io.quorate.client.internal.net.ClientSettings.Login;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.DescribeMemberRequest;
import io.quorate.v1.DiagnosticsGrpc;
import io.quorate.v1.MemberFacts;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.SignInResponse;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Asks a node for its facts, or for its status if its release does not know that request.
 *
 * <p>With a password, it signs in at that very node. The client's shared token would be refused by
 * a node that is cut off from its issuer, or is of another epoch. And the shared sign-in would hide
 * which nodes are down, or have lost their disks.
 */
record MemberDescriber(CallFactory calls, String address) {

    CompletableFuture<MemberDescription> describe() {
        Optional<Login> password =
                calls.core().settings.login().filter(login -> login.user().isPresent());
        if (password.isEmpty()) return ask(Optional.empty());
        return signIn(password.get())
                .exceptionallyCompose(failure ->
                        mayHaveNoUsers(failure)
                                ? CompletableFuture.completedFuture(AddressRequest.NO_TOKEN)
                                : CompletableFuture.failedFuture(failure))
                .thenCompose(token -> ask(Optional.of(token)));
    }

    private CompletableFuture<String> signIn(Login login) {
        var request =
                SignInRequest.newBuilder()
                        .setUser(login.user().orElseThrow())
                        .setPassword(login.secret())
                        .build();
        Function<SignInResponse, Reply<String>> reader =
                response -> Reply.of(response.getHeader(), response.getToken());
        return calls.with(calls.options().withMember(MemberLinks.ANY), Optional.empty())
                .askAt(
                        address,
                        Optional.of(AddressRequest.NO_TOKEN),
                        AuthGrpc.getSignInMethod(),
                        request,
                        reader)
                .start()
                .thenApply(Reply::value);
    }

    /** Without a leader, a node cannot confirm that users are off. */
    private static boolean mayHaveNoUsers(Throwable failure) {
        return has(failure, Reason.USERS_OFF)
                || has(failure, Reason.UNSUPPORTED)
                || has(failure, Reason.NOT_CONFIRMED);
    }

    private static boolean has(Throwable failure, Reason reason) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof KvException why && why.reason() == reason;
    }

    private CompletableFuture<MemberDescription> ask(Optional<String> token) {
        var request = DescribeMemberRequest.getDefaultInstance();
        return calls.askAt(
                        address,
                        token,
                        DiagnosticsGrpc.getDescribeMethod(),
                        request,
                        MemberDescriber::of)
                .start()
                .exceptionallyCompose(failure ->
                        has(failure, Reason.UNSUPPORTED)
                                ? status(token)
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<MemberDescription> status(Optional<String> token) {
        var request = StatusRequest.getDefaultInstance();
        return calls.askAt(
                        address,
                        token,
                        ClusterGrpc.getStatusMethod(),
                        request,
                        MemberDescriber::ofStatus)
                .start();
    }

    private static MemberDescription ofStatus(StatusResponse status) {
        return of(MemberFacts.newBuilder().setStatus(status).build());
    }

    private static MemberDescription of(MemberFacts facts) {
        return new MemberDescription(
                Wire.header(facts.getStatus().getHeader()), Bytes.of(facts.toByteString()));
    }
}
