package io.quorate.boot.console;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.adapter.http.AccessRefusal;
import io.quorate.adapter.http.Authority;
import io.quorate.adapter.http.Visitor;
import io.quorate.api.console.InternalClient;
import io.quorate.auth.PageAuthorizer;
import io.quorate.call.CallFailedException;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Authenticates and authorizes HTTP requests against the cluster's users and permissions. */
public record ConsoleAuthority(
        BooleanSupplier isEnabled, PageAuthorizer authorizer, InternalClient client)
        implements Authority {

    @Override
    public boolean areUsersOn() {
        return isEnabled.getAsBoolean();
    }

    @Override
    public CompletionStage<String> admit(Visitor visitor, Permission permission, String path) {
        var request = new PageAuthorizer.Request(path, visitor.address(), visitor.secret());
        return withRefusals(
                switch (permission) {
                    case SIGNED_IN -> authorizer.requireUser(request);
                    case OBSERVE -> authorizer.requireObserver(request);
                });
    }

    @Override
    public CompletionStage<String> signIn(Visitor visitor, String user, String password) {
        return withRefusals(
                client.onBehalfOf(visitor.address(), Optional.empty()).signIn(user, password));
    }

    private static <T> CompletionStage<T> withRefusals(CompletionStage<T> call) {
        return translate(call, _ -> true);
    }

    /** Maps a call's authentication and permission failures to an {@link AccessRefusal}. */
    static <T> CompletionStage<T> withDenials(CompletionStage<T> call) {
        return translate(call, CallFailedException::isOfAccess);
    }

    private static <T> CompletionStage<T> translate(
            CompletionStage<T> call, Predicate<CallFailedException> isRefusal) {
        return call.exceptionallyCompose(failure -> {
            if (AccessRefusal.unwrap(failure) instanceof CallFailedException failed
                    && isRefusal.test(failed))
                return CompletableFuture.failedStage(refusal(failed));
            return CompletableFuture.failedStage(failure);
        });
    }

    private static AccessRefusal refusal(CallFailedException failed) {
        var status = HttpResponseStatus.valueOf(failed.httpStatus());
        return new AccessRefusal(status, failed.getMessage());
    }
}
