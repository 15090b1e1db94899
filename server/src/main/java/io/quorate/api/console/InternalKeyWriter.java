package io.quorate.api.console;

import static io.quorate.transport.Payloads.toWire;

import io.quorate.call.CallFailedException;
import io.quorate.call.GrpcErrors;
import io.quorate.core.Bytes;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.QuorumOptions;
import io.quorate.v1.RequestContext;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Writes and deletes keys for the web console, through Quorate's public API, which forwards writes
 * to the leader. A write is retried only if the previous attempt certainly had no effect, so no
 * write is applied twice. Thread-safe.
 */
public record InternalKeyWriter(InternalClient client) {

    /** How many times a write is tried if the leader changes while the write is being forwarded. */
    private static final int ATTEMPTS_MAX = 3;

    public sealed interface Outcome {

        /** The write took effect, and created this revision. */
        record Done(long revision) implements Outcome {}

        /** The write was not done, and never will be. */
        record NotDone(String why) implements Outcome {}

        /** The outcome is unknown: the write may have taken effect, or may take effect later. */
        record Unknown(String why) implements Outcome {}
    }

    /**
     * Sets a key's value. In a quorum (leaderless) keyspace, this replaces all concurrent values of
     * the key. The future fails only on an authentication or authorization error. Other errors are
     * reported in the {@code Outcome}.
     */
    public CompletionStage<Outcome> put(String keyspace, Bytes key, Bytes value) {
        if (!client.isQuorum(keyspace)) return put(context(keyspace), key, value);
        var read = GetRequest.newBuilder().setContext(context(keyspace)).setKey(toWire(key));
        return client.callIn(keyspace, KvGrpc.getGetMethod(), read.build(), List::getFirst)
                .thenCompose(seen -> put(replacing(keyspace, seen), key, value))
                .exceptionallyCompose(InternalKeyWriter::notRead);
    }

    private static CompletionStage<Outcome> notRead(Throwable failure) {
        if (isOfAccess(failure.getCause())) return CompletableFuture.failedStage(failure);
        return CompletableFuture.completedStage(
                new Outcome.NotDone(failure.getCause().getMessage()));
    }

    /**
     * A request context that carries the causal context (version vector) of an earlier read. In a
     * quorum (leaderless) keyspace, a put with this context replaces the values that were read.
     * Without the context, the put would add a concurrent value beside them.
     */
    private static RequestContext replacing(String keyspace, GetResponse seen) {
        var options =
                QuorumOptions.newBuilder().setContext(seen.getHeader().getQuorum().getContext());
        return context(keyspace).toBuilder().setQuorum(options).build();
    }

    private CompletionStage<Outcome> put(RequestContext context, Bytes key, Bytes value) {
        var put =
                PutRequest.newBuilder()
                        .setContext(context)
                        .setKey(toWire(key))
                        .setValue(toWire(value))
                        .build();
        Function<List<PutResponse>, Outcome> done =
                all -> new Outcome.Done(all.getFirst().getHeader().getRevision());
        return send(
                () -> client.callIn(context.getKeyspace(), KvGrpc.getPutMethod(), put, done), 1);
    }

    /**
     * Removes a key. The future fails only on an authentication or authorization error. Other
     * errors are reported in the {@code Outcome}.
     */
    public CompletionStage<Outcome> delete(String keyspace, Bytes key) {
        var delete =
                DeleteRequest.newBuilder()
                        .setContext(context(keyspace))
                        .setKey(toWire(key))
                        .build();
        Function<List<DeleteResponse>, Outcome> done = all -> deleteDone(all.getFirst());
        return send(() -> client.callIn(keyspace, KvGrpc.getDeleteMethod(), delete, done), 1);
    }

    private static Outcome deleteDone(DeleteResponse response) {
        if (response.getDeleted() == 0) return new Outcome.NotDone("there is no such key");
        return new Outcome.Done(response.getHeader().getRevision());
    }

    private static RequestContext context(String keyspace) {
        return RequestContext.newBuilder().setKeyspace(keyspace).build();
    }

    private static CompletionStage<Outcome> send(
            Supplier<CompletionStage<Outcome>> call, int attempt) {
        return call.get().exceptionallyCompose(failure -> refused(call, failure, attempt));
    }

    private static CompletionStage<Outcome> refused(
            Supplier<CompletionStage<Outcome>> call, Throwable failure, int attempt) {
        if (isOfAccess(failure)) return CompletableFuture.failedStage(failure);
        ErrorDetail detail = GrpcErrors.detailOf(failure.getCause());
        boolean isNotDone = detail.getOutcome() == OperationOutcome.NOT_DONE;
        if (isNotDone && detail.hasLeader() && attempt < ATTEMPTS_MAX)
            return send(call, attempt + 1);
        String why = failure.getMessage();
        return CompletableFuture.completedStage(
                isNotDone ? new Outcome.NotDone(why) : new Outcome.Unknown(why));
    }

    private static boolean isOfAccess(Throwable thrown) {
        return thrown instanceof CallFailedException failed && failed.isOfAccess();
    }
}
