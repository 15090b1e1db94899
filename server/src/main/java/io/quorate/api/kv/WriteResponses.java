package io.quorate.api.kv;

import com.google.protobuf.ByteString;

import io.quorate.call.ResponseHeaders;
import io.quorate.call.SessionTokenState;
import io.quorate.call.WireKeys;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Payloads;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.KeyValue;
import io.quorate.v1.PutResponse;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnOperationResult;
import io.quorate.v1.TxnPutResult;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.TxnResult;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

record WriteResponses(ResponseHeaders headers) {

    PutResponse put(
            ByteString key,
            Outcome outcome,
            ReplicaPosition position,
            Optional<SessionTokenState> session) {
        if (!(outcome instanceof Outcome.Put put)) throw unexpected("put", outcome);
        var response =
                PutResponse.newBuilder()
                        .setHeader(headers.ofWrite(position, put.revision(), session));
        put.previous().ifPresent(version -> response.setPrevious(WireKeys.keyValue(key, version)));
        return response.build();
    }

    DeleteResponse delete(
            Outcome outcome, ReplicaPosition position, Optional<SessionTokenState> session) {
        if (!(outcome instanceof Outcome.Deleted deleted)) throw unexpected("delete", outcome);
        return DeleteResponse.newBuilder()
                .setHeader(
                        deleted.count() > 0
                                ? headers.ofWrite(position, deleted.revision(), session)
                                : headers.ofNoChange(position, deleted.revision(), session))
                .setDeleted(deleted.count())
                .addAllPrevious(keyValues(deleted.previous()))
                .build();
    }

    TxnResponse txn(
            io.quorate.v1.Txn request,
            Outcome outcome,
            ReplicaPosition position,
            Optional<SessionTokenState> session) {
        if (!(outcome instanceof Outcome.Txn txn)) throw unexpected("transaction", outcome);
        return TxnResponse.newBuilder()
                .setHeader(headers.ofTxn(position, txn.revision(), session))
                .setResult(result(request, txn))
                .build();
    }

    /**
     * Whether a transaction's outcome has a result of the right kind for each operation of the
     * branch (success or failure) that ran.
     */
    static boolean matches(io.quorate.v1.Txn request, Outcome outcome) {
        if (!(outcome instanceof Outcome.Txn done)) return false;
        var operations = branch(request, done);
        return operations.size() == done.results().size()
                && IntStream.range(0, operations.size())
                        .allMatch(i -> matches(operations.get(i), done.results().get(i)));
    }

    private static boolean matches(TxnOperation request, Outcome result) {
        return switch (request.getOperationCase()) {
            case PUT -> result instanceof Outcome.Put;
            case DELETE -> result instanceof Outcome.Deleted;
            case READ -> result instanceof Outcome.Read;
            case TXN -> matches(request.getTxn(), result);
            case OPERATION_NOT_SET -> false;
        };
    }

    private static List<TxnOperation> branch(io.quorate.v1.Txn request, Outcome.Txn done) {
        return done.branch() == Outcome.Branch.SUCCESS
                ? request.getSuccessList()
                : request.getFailureList();
    }

    /**
     * Builds a transaction's result. The result of a put can include the key-value pair that the
     * put overwrote. The outcome holds only that pair's value, so the key is taken from the
     * request.
     */
    static TxnResult result(io.quorate.v1.Txn request, Outcome.Txn done) {
        boolean succeeded = done.branch() == Outcome.Branch.SUCCESS;
        var operations = branch(request, done);
        var result = TxnResult.newBuilder().setSucceeded(succeeded);
        for (int i = 0; i < operations.size(); i++) {
            var operation = operations.get(i);
            var operationResult = TxnOperationResult.newBuilder();
            switch (done.results().get(i)) {
                case Outcome.Put put -> {
                    var wire = TxnPutResult.newBuilder();
                    ByteString key = operation.getPut().getKey();
                    put.previous().ifPresent(old -> wire.setPrevious(WireKeys.keyValue(key, old)));
                    operationResult.setPut(wire);
                }
                case Outcome.Deleted deleted ->
                        operationResult
                                .getDeleteBuilder()
                                .setDeleted(deleted.count())
                                .addAllPrevious(keyValues(deleted.previous()));
                case Outcome.Read read ->
                        operationResult
                                .getReadBuilder()
                                .addAllKvs(keyValues(read.found()))
                                .setCount(read.count())
                                .setMore(read.more());
                case Outcome.Txn nested ->
                        operationResult.setTxn(result(operation.getTxn(), nested));
                case Outcome.Registered _,
                        Outcome.Leased _,
                        Outcome.Loaded _,
                        Outcome.Compacted _,
                        Outcome.OfKeyspace _,
                        Outcome.Begun _,
                        Outcome.Committed _,
                        Outcome.Unmet _,
                        Outcome.Refused _,
                        Outcome.Nothing _ ->
                        throw unexpected("transaction's operation", done.results().get(i));
            }
            result.addResults(operationResult);
        }
        return result.build();
    }

    private static List<KeyValue> keyValues(List<KeyVersion> found) {
        return found.stream()
                .map(entry -> WireKeys.keyValue(Payloads.toWire(entry.key()), entry.version()))
                .toList();
    }

    private static InvariantViolation unexpected(String what, Outcome outcome) {
        return new InvariantViolation("a " + what + " came out as " + outcome);
    }
}
