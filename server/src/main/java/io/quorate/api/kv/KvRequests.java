package io.quorate.api.kv;

import com.google.protobuf.ByteString;

import io.quorate.api.group.ClientWrite;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ReadLevel;
import io.quorate.api.group.ViewReads;
import io.quorate.auth.Permit;
import io.quorate.auth.ReadGuard;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Requests;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.SessionTokenState;
import io.quorate.call.WireKeys;
import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Fence;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Version;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Payloads;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;

import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Translates KV requests into state machine commands and reads. A request arrives as a single call,
 * or in a batch on the streaming {@code Pipeline} RPC. Each method throws a gRPC error for an
 * invalid request.
 */
final class KvRequests {

    record Get(GetRequest request, Bytes key, ReadLevel level, ReadGuard guard) {

        String keyspace() {
            return request.getContext().getKeyspace();
        }

        GetResponse read(KeyValueMachine state, int keyspace, ResponseHeader header) {
            return response(header, state.get(keyspace, key));
        }

        /**
         * Reads the key at a past revision. That may read the disk, so it runs off the event loop,
         * and both callbacks may be called on any thread.
         */
        void readPast(ViewReads reads, FailureCallback caller, Consumer<GetResponse> then) {
            ViewReads.ViewReader reader =
                    (header, view, keyspace) -> {
                        long at = header.getRevision();
                        Function<KeyValueView, GetResponse> query =
                                past -> response(header, past.getAt(keyspace, key, at));
                        reads.onPool(view, caller, query, then);
                    };
            reads.begin(level, keyspace(), guard, caller, reader);
        }

        private GetResponse response(ResponseHeader header, Optional<Version> found) {
            var response = GetResponse.newBuilder().setHeader(header);
            if (found.isPresent()) response.setKv(WireKeys.keyValue(request.getKey(), found.get()));
            return response.build();
        }
    }

    private final KeyspaceResolver names;
    private final ResponseHeaders headers;
    private final WriteResponses writeResponses;

    KvRequests(KeyspaceResolver names, ResponseHeaders headers) {
        this.names = names;
        this.headers = headers;
        this.writeResponses = new WriteResponses(headers);
    }

    ClientWrite<PutResponse> put(int keyspace, PutRequest request) {
        RequestContext context = request.getContext();
        Optional<SessionTokenState> session = headers.session(context);
        ByteString key = request.getKey();
        var command =
                new Command.Put(
                        keyspace,
                        Requests.bytes(key),
                        Payloads.fromWire(request.getValue()),
                        request.getLease(),
                        Requests.nanos(request.getTtlMs()),
                        Previous.of(request.getReturnPrevious()));
        return write(
                command,
                context,
                Outcome.Put.class::isInstance,
                (outcome, position) -> writeResponses.put(key, outcome, position, session));
    }

    ClientWrite<DeleteResponse> delete(int keyspace, DeleteRequest request) {
        RequestContext context = request.getContext();
        Optional<SessionTokenState> session = headers.session(context);
        if (request.hasRange() && !request.getKey().isEmpty()) {
            throw GrpcErrors.invalid("the delete has both a key and a range");
        }
        Keys keys =
                request.hasRange()
                        ? Requests.range(keyspace, request.getRange())
                        : new Keys.One(keyspace, Requests.bytes(request.getKey()));
        ClientWrite<DeleteResponse> write =
                write(
                        new Command.Delete(keys, Previous.of(request.getReturnPrevious())),
                        context,
                        Outcome.Deleted.class::isInstance,
                        (outcome, position) -> writeResponses.delete(outcome, position, session));
        return request.getBulk() ? inBulk(write) : write;
    }

    private static <T> ClientWrite<T> inBulk(ClientWrite<T> write) {
        if (!(write.command() instanceof Command.Delete(Keys.Range range, Previous previous))
                || previous == Previous.WANTED) {
            throw GrpcErrors.invalid(
                    "a bulk delete needs a range, and has no return_previous, fence or client_id");
        }
        return new ClientWrite<>(new Command.BulkDelete(range), write.matches(), write.response());
    }

    ClientWrite<TxnResponse> txn(int keyspace, TxnRequest request) {
        RequestContext context = request.getContext();
        Optional<SessionTokenState> session = headers.session(context);
        return write(
                TxnRequests.command(keyspace, request.getTxn()),
                context,
                outcome -> WriteResponses.matches(request.getTxn(), outcome),
                (outcome, position) ->
                        writeResponses.txn(request.getTxn(), outcome, position, session));
    }

    private <T> ClientWrite<T> write(
            Command.Change change,
            RequestContext context,
            Predicate<Outcome> matches,
            BiFunction<Outcome, ReplicaPosition, T> response) {
        if (context.hasQuorum()) {
            throw GrpcErrors.invalid("R, W and contexts are only for quorum keyspaces");
        }
        Command.Write requested = fenced(change, context);
        Requests.check(Limits.whyInvalid(requested));
        return new ClientWrite<>(numbered(requested, context), matches, response);
    }

    /** Wraps the change with the request's fencing token, if it has one. */
    private Command.Write fenced(Command.Change change, RequestContext context) {
        if (!context.hasFence()) return change;
        io.quorate.v1.Fence requested = context.getFence();
        var fence =
                new Fence(
                        names.ofFence(requested.getKeyspace()),
                        Requests.bytes(requested.getKey()),
                        requested.getCreateRevision());
        return new Command.Fenced(fence, change);
    }

    /** Wraps a valid change for exactly-once execution, if the request has a client id. */
    static Command numbered(Command.Write change, RequestContext context) {
        boolean isNumbered = context.getClientId() != 0;
        if (!isNumbered && (context.getSequence() != 0 || context.getLowestUnanswered() != 0)) {
            throw GrpcErrors.invalid("sequence and lowest_unanswered need a client_id");
        }
        if (!isNumbered) return change;
        var once =
                new Command.Once(
                        context.getClientId(),
                        context.getSequence(),
                        context.getLowestUnanswered(),
                        CommandCodec.encode(change));
        Requests.check(Limits.whyInvalid(once));
        return once;
    }

    Get get(Permit permit, GetRequest request) {
        ReadLevel level = ReadLevel.of(request.getContext(), headers);
        Bytes key = Requests.key(request.getKey());
        return new Get(
                request, key, level, permit.reading(keyspace -> new Keys.One(keyspace, key)));
    }
}
