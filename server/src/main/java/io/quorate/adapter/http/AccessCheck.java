package io.quorate.adapter.http;

import static io.netty.handler.codec.http.HttpResponseStatus.OK;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.adapter.http.Authority.Permission;
import io.quorate.json.JsonText;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Authorizes HTTP requests while authentication is on. Runs on the server's thread.
 *
 * @param thread the server's thread, on which the returned futures complete
 */
record AccessCheck(Authority authority, Executor thread) {

    private static final Logger LOG = LoggerFactory.getLogger(AccessCheck.class);

    boolean areUsersOn() {
        return authority.areUsersOn();
    }

    /** The caller on whose behalf the console acts; empty while authentication is off. */
    Optional<Visitor> actingFor(Visitor visitor) {
        return areUsersOn() ? Optional.of(visitor) : Optional.empty();
    }

    /**
     * Responds with the data from {@code page}, if the caller is authorized. {@code page} is passed
     * the user's name and {@code visitor}, or two empty values while authentication is off.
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

    /** Authorizes a console request. Requires sign-in, even if anonymous users have the right. */
    CompletionStage<String> admit(Visitor visitor, Permission permission, String path) {
        if (visitor.isOverheard()) return overheard();
        if (visitor.secret().isEmpty())
            return refused(HttpResponseStatus.UNAUTHORIZED, "sign in first");
        return onThread(authority.admit(visitor, permission, path));
    }

    /**
     * Authorizes a metrics scrape. A scrape without credentials runs as the user anonymous, so that
     * Prometheus can keep working when authentication is turned on.
     */
    CompletionStage<HttpReply> metrics(Visitor visitor, Supplier<HttpReply> page) {
        if (!areUsersOn()) return page.get().now();
        return reply(
                visitor.secret().isPresent() && visitor.isOverheard()
                        ? overheard()
                        : onThread(authority.admit(visitor, Permission.OBSERVE, "/metrics")),
                _ -> page.get().now());
    }

    CompletionStage<HttpReply> signIn(Visitor visitor, String user, String password) {
        return reply(
                visitor.isOverheard() ? overheard() : authority.signIn(visitor, user, password),
                token -> {
                    JsonText json = new JsonText().object().field("token", token).end();
                    return HttpReply.json(OK, json.toString()).now();
                });
    }

    private <T> CompletionStage<T> onThread(CompletionStage<T> stage) {
        return stage.whenCompleteAsync((_, _) -> {}, thread);
    }

    private static CompletionStage<HttpReply> reply(
            CompletionStage<String> admission, Function<String, CompletionStage<HttpReply>> page) {
        return admission.thenCompose(page).exceptionally(AccessCheck::failureReply);
    }

    static HttpReply failureReply(Throwable failure) {
        if (AccessRefusal.unwrap(failure) instanceof AccessRefusal refusal) return refusal.reply();
        LOG.warn("http request failed", failure);
        return HttpReply.FAILED;
    }

    private static CompletionStage<String> overheard() {
        return refused(
                HttpResponseStatus.FORBIDDEN,
                "passwords, tokens and API keys are taken only over https, or from loopback");
    }

    private static CompletionStage<String> refused(HttpResponseStatus status, String why) {
        return CompletableFuture.failedStage(new AccessRefusal(status, why));
    }
}
