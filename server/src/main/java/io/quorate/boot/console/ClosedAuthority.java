package io.quorate.boot.console;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.adapter.http.AccessRefusal;
import io.quorate.adapter.http.Authority;
import io.quorate.adapter.http.Visitor;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Admits nobody, because the store of group 1, which holds the users, did not open. */
public final class ClosedAuthority implements Authority {

    @Override
    public boolean areUsersOn() {
        return true;
    }

    @Override
    public CompletionStage<String> admit(Visitor visitor, Permission permission, String path) {
        return refusal();
    }

    @Override
    public CompletionStage<String> signIn(Visitor visitor, String user, String password) {
        return refusal();
    }

    private static CompletionStage<String> refusal() {
        String why = "this node cannot check rights until its damaged store is repaired";
        return CompletableFuture.failedStage(
                new AccessRefusal(HttpResponseStatus.SERVICE_UNAVAILABLE, why));
    }
}
