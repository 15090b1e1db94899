package io.quorate.adapter.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.adapter.http.AccessRefusal.Kind;
import io.quorate.adapter.http.Authority.Demand;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Lets visitors through to pages while users are on. On the server's one thread. */
final class AccessCheck {

    private static final Logger LOG = LoggerFactory.getLogger(AccessCheck.class);

    private final Authority authority;
    private final Executor thread;

    /**
     * @param thread the server's, on which the stages of this class complete
     */
    AccessCheck(Authority authority, Executor thread) {
        this.authority = authority;
        this.thread = thread;
    }

    boolean areUsersOn() {
        return authority.areUsersOn();
    }

    /** For whom the console acts; empty while users are off. */
    Optional<Visitor> actingFor(Visitor visitor) {
        return areUsersOn() ? Optional.of(visitor) : Optional.empty();
    }

    /**
     * Makes a reply with the console's data, if the visitor may have it.
     *
     * @param page gets the user's name, and the visitor unless users are off
     */
    CompletionStage<HttpReply> console(Visitor visitor, Demand demand, String path, Page page) {
        if (!areUsersOn()) return page.reply("", Optional.empty());
        return reply(admit(visitor, demand, path), user -> page.reply(user, Optional.of(visitor)));
    }

    /** A part of the console's data. */
    interface Page {
        CompletionStage<HttpReply> reply(String user, Optional<Visitor> visitor);
    }

    /** The console is for people who have signed in, whatever anonymous may do. */
    CompletionStage<String> admit(Visitor visitor, Demand demand, String path) {
        if (visitor.isOverheard()) return overheard();
        if (visitor.secret().isEmpty()) return refused(Kind.UNAUTHENTICATED, "sign in first");
        return onThread(authority.admit(visitor, demand, path));
    }

    /** A scraper without a secret is anonymous, and so goes on when users are turned on. */
    CompletionStage<HttpReply> metrics(Visitor visitor, Supplier<HttpReply> page) {
        if (!areUsersOn()) return CompletableFuture.completedStage(page.get());
        return reply(
                visitor.secret().isPresent() && visitor.isOverheard()
                        ? overheard()
                        : onThread(authority.admit(visitor, Demand.OBSERVE, "/metrics")),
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
