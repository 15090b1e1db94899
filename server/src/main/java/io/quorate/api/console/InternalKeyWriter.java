package io.quorate.api.console;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.Channel;
import io.grpc.protobuf.StatusProto;
import io.quorate.call.CallFailedException;
import io.quorate.core.Bytes;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutRequest;
import io.quorate.v1.QuorumOptions;
import io.quorate.v1.RequestContext;
import io.quorate.wire.Address;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Changes keys through the public API, at the leader. It retries a write only if the last attempt
 * surely did nothing, so no write is done twice. Any thread may use it.
 */
public final class InternalKeyWriter {

    /** The write timeout, longer than most elections. After it the outcome is unknown. */
    private static final long WRITE_MILLIS_MAX = 3_000;

    /**
     * The attempts: this node, the leader that it names, and the leader that that one names if the
     * leadership has moved.
     */
    private static final int ATTEMPTS_MAX = 3;

    private final InternalClient client;

    public InternalKeyWriter(InternalClient client) {
        this.client = client;
    }

    /** The outcome of a write. */
    public sealed interface Outcome {

        /** The write made this revision, or found nothing to delete. */
        record Done(long revision) implements Outcome {}

        /** The write was not done, and never will be. */
        record NotDone(String why) implements Outcome {}

        /** The write may have been done, or may still be. */
        record Unknown(String why) implements Outcome {}
    }

    /**
     * Stores a value under a key, replacing all its values. The stage fails only if a credential or
     * a right is missing.
     */
    public CompletionStage<Outcome> put(String keyspace, Bytes key, Bytes value) {
        if (!client.isQuorum(keyspace)) return put(context(keyspace), key, value);
        var read =
                new UnaryResponseObserver<GetResponse, RequestContext>(
                        seen -> replacing(keyspace, seen));
        kv(keyspace, client.channel())
                .get(
                        GetRequest.newBuilder()
                                .setContext(context(keyspace))
                                .setKey(InternalKeyReader.string(key))
                                .build(),
                        read);
        return read.stage()
                .thenCompose(context -> put(context, key, value))
                .exceptionallyCompose(
                        unread ->
                                isOfAccess(unread.getCause())
                                        ? CompletableFuture.failedStage(unread)
                                        : CompletableFuture.completedStage(
                                                new Outcome.NotDone(
                                                        unread.getCause().getMessage())));
    }

    /** Adds a read's causal context, so that the put replaces the values instead of adding one. */
    private static RequestContext replacing(String keyspace, GetResponse seen) {
        var options =
                QuorumOptions.newBuilder().setContext(seen.getHeader().getQuorum().getContext());
        return context(keyspace).toBuilder().setQuorum(options).build();
    }

    private CompletionStage<Outcome> put(RequestContext context, Bytes key, Bytes value) {
        var request =
                PutRequest.newBuilder()
                        .setContext(context)
                        .setKey(InternalKeyReader.string(key))
                        .setValue(InternalKeyReader.string(value))
                        .build();
        return send(
                channel -> {
                    var observer = new UnaryResponseObserver<>(InternalKeyWriter::putDone);
                    kv(context.getKeyspace(), channel).put(request, observer);
                    return observer.stage();
                });
    }

    private static Outcome putDone(io.quorate.v1.PutResponse response) {
        return new Outcome.Done(response.getHeader().getRevision());
    }

    /** Removes a key. The stage fails only if a credential or a right is missing. */
    public CompletionStage<Outcome> delete(String keyspace, Bytes key) {
        var request =
                DeleteRequest.newBuilder()
                        .setContext(context(keyspace))
                        .setKey(InternalKeyReader.string(key))
                        .build();
        return send(
                channel -> {
                    var observer = new UnaryResponseObserver<>(InternalKeyWriter::deleteDone);
                    kv(keyspace, channel).delete(request, observer);
                    return observer.stage();
                });
    }

    private static Outcome deleteDone(io.quorate.v1.DeleteResponse response) {
        if (response.getDeleted() == 0) return new Outcome.NotDone("there is no such key");
        return new Outcome.Done(response.getHeader().getRevision());
    }

    private KvGrpc.KvStub kv(String keyspace, Channel member) {
        return KvGrpc.newStub(client.forKeyspace(keyspace, member))
                .withDeadlineAfter(WRITE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    private static RequestContext context(String keyspace) {
        return RequestContext.newBuilder().setKeyspace(keyspace).build();
    }

    private CompletionStage<Outcome> send(Function<Channel, CompletionStage<Outcome>> call) {
        return send(call, client.channel(), ATTEMPTS_MAX);
    }

    private CompletionStage<Outcome> send(
            Function<Channel, CompletionStage<Outcome>> call, Channel to, int attempts) {
        return call.apply(to)
                .handle(
                        (outcome, failure) ->
                                failure == null
                                        ? CompletableFuture.completedStage(outcome)
                                        : refused(call, failure, attempts))
                .thenCompose(stage -> stage);
    }

    private CompletionStage<Outcome> refused(
            Function<Channel, CompletionStage<Outcome>> call, Throwable failure, int attempts) {
        Throwable thrown = failure instanceof CompletionException ? failure.getCause() : failure;
        if (isOfAccess(thrown)) return CompletableFuture.failedStage(thrown);
        Optional<ErrorDetail> detail = detail(thrown.getCause());
        String leader = detail.map(said -> said.getLeader().getClientAddress()).orElse("");
        boolean isNotDone =
                detail.filter(said -> said.getOutcome() == OperationOutcome.NOT_DONE).isPresent();
        if (isNotDone && Address.isValid(leader) && attempts > 1) {
            return send(call, client.channel(leader), attempts - 1);
        }
        String why = thrown.getMessage();
        return CompletableFuture.completedStage(
                isNotDone ? new Outcome.NotDone(why) : new Outcome.Unknown(why));
    }

    private static boolean isOfAccess(Throwable thrown) {
        return thrown instanceof CallFailedException failed && failed.isOfAccess();
    }

    private static Optional<ErrorDetail> detail(Throwable thrown) {
        var status = StatusProto.fromThrowable(thrown);
        if (status == null) return Optional.empty();
        for (Any any : status.getDetailsList()) {
            if (!any.is(ErrorDetail.class)) continue;
            try {
                return Optional.of(any.unpack(ErrorDetail.class));
            } catch (InvalidProtocolBufferException unreadable) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }
}
