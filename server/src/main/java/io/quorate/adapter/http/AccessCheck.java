package io.quorate.adapter.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.adapter.http.AccessRefusal.Kind;
import io.quorate.adapter.http.Authority.Permission;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Authorizes HTTP requests while authentication is on. Runs on the server's thread. */
final class AccessCheck {

    private static final Logger LOG = LoggerFactory.getLogger(AccessCheck.class);

    private final Authority authority;
    private final Executor thread;

    /**
     * @param thread the server's thread, on which the returned futures complete
     */
    AccessCheck(Authority authority, Executor thread) {
        this.authority = authority;
        this.thread = thread;
    }

    boolean areUsersOn() {
        return authority.areUsersOn();
    }

    /** The caller on whose behalf the console acts; empty while authentication is off. */
    Optional<Visitor> actingFor(Visitor visitor) {
        return areUsersOn() ? Optional.of(visitor) : Optional.empty();
    }

    /**
     * Responds with console data, if the caller is authorized.
     *
     * @param page gets the user's name and the caller; both are empty while authentication is off
     */
    CompletionStage<HttpReply> console(
            Visitor visitor, Permission permission, String path, Page page) {
        if (!areUsersOn()) return page.reply("", Optional.empty());
        return reply(
                admit(visitor, permission, path), user -> page.reply(user, Optional.of(visitor)));
    }

    /** Produces the response of one console route for an authorized caller. */
    interface Page {
        CompletionStage<HttpReply> reply(String user, Optional<Visitor> visitor);
    }

    /** Authorizes a console request. Sign-in is required, whatever anonymous users may do. */
    CompletionStage<String> admit(Visitor visitor, Permission permission, String path) {
        if (visitor.isOverheard()) return overheard();
        if (visitor.secret().isEmpty()) return refused(Kind.UNAUTHENTICATED, "sign in first");
        return onThread(authority.admit(visitor, permission, path));
    }

    /**
     * Authorizes a metrics scrape. One without credentials runs as the user anonymous, so that it
     * can keep working when authentication is turned on.
     */
    CompletionStage<HttpReply> metrics(Visitor visitor, Supplier<HttpReply> page) {
        if (!areUsersOn()) return CompletableFuture.completedStage(page.get());
        return reply(
                visitor.secret().isPresent() && visitor.isOverheard()
                        ? overheard()
                        : onThread(authority.admit(visitor, Permission.OBSERVE, "/metrics")),
                _ -> CompletableFuture.completedStage(page.get()));
    }

    CompletionStage<HttpReply> signIn(Visitor visitor, String user, String password) {
        return reply(
                visitor.isOverheard() ? overheard() : authority.signIn(visitor, user, password),
                token ->
                        CompletableFuture.completedStage(
                                HttpReply.json(
                                        new JsonText()
                                                .object()
                                                .field("token", token)
                                                .end()
                                                .toString())));
    }

    private <T> CompletionStage<T> onThread(CompletionStage<T> stage) {
        return stage.whenCompleteAsync((_, _) -> {}, thread);
    }

    private static CompletionStage<HttpReply> reply(
            CompletionStage<String> admission, Function<String, CompletionStage<HttpReply>> page) {
        return admission.thenCompose(page).exceptionally(AccessCheck::failureReply);
    }

    static HttpReply failureReply(Throwable failure) {
        Optional<AccessRefusal> refusal = AccessRefusal.in(failure);
        if (refusal.isPresent()) return refusal.get().reply();
        LOG.warn("http request failed", failure);
        return HttpReply.plain(
                HttpResponseStatus.INTERNAL_SERVER_ERROR,
                "the node failed to answer; its log says why");
    }

    private static CompletionStage<String> overheard() {
        return refused(
                Kind.DENIED,
                "passwords, tokens and API keys are taken only over https, or from loopback");
    }

    private static CompletionStage<String> refused(Kind kind, String why) {
        return CompletableFuture.failedStage(new AccessRefusal(kind, why));
    }
}
