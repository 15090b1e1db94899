package io.quorate.api.kv;

import com.google.protobuf.ByteString;

import io.quorate.call.GrpcErrors;
import io.quorate.call.Requests;
import io.quorate.core.command.Command;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Compare.Field;
import io.quorate.core.command.Compare.Relation;
import io.quorate.core.command.Compare.Test;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;
import io.quorate.core.command.Selection;
import io.quorate.transport.Payloads;
import io.quorate.v1.RangeContent;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnDelete;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRead;

import java.util.ArrayList;
import java.util.List;

/**
 * Translates transactions to commands, and throws a gRPC error for an invalid one. The nesting
 * depth is checked here, to prevent a stack overflow. {@link Limits} checks all other sizes later.
 */
record TxnRequests(int keyspace) {

    static Command.Txn command(int keyspace, Txn txn) {
        return new TxnRequests(keyspace).txn(txn, 1);
    }

    private Command.Txn txn(Txn txn, int depth) {
        if (depth > Limits.TXN_DEPTH_MAX) {
            throw GrpcErrors.invalid(
                    "transactions are nested more than " + Limits.TXN_DEPTH_MAX + " deep");
        }
        List<Compare> compares = new ArrayList<>(txn.getComparesCount());
        for (io.quorate.v1.Compare compare : txn.getComparesList()) compares.add(compare(compare));
        return new Command.Txn(
                compares,
                operations(txn.getSuccessList(), depth),
                operations(txn.getFailureList(), depth));
    }

    private List<Operation> operations(List<TxnOperation> operations, int depth) {
        List<Operation> all = new ArrayList<>(operations.size());
        for (TxnOperation operation : operations) {
            switch (operation.getOperationCase()) {
                case PUT -> all.add(put(operation.getPut()));
                case DELETE -> all.add(delete(operation.getDelete()));
                case READ -> all.add(read(operation.getRead()));
                case TXN -> all.add(txn(operation.getTxn(), depth + 1));
                case OPERATION_NOT_SET ->
                        throw GrpcErrors.invalid("an operation of the transaction is empty");
            }
        }
        return all;
    }

    private Command.Put put(TxnPut put) {
        return new Command.Put(
                keyspace,
                Requests.bytes(put.getKey()),
                Payloads.fromWire(put.getValue()),
                put.getLease(),
                Requests.nanos(put.getTtlMs()),
                Previous.of(put.getReturnPrevious()));
    }

    private Command.Delete delete(TxnDelete delete) {
        Keys keys =
                switch (delete.getKeysCase()) {
                    case KEY -> one(delete.getKey());
                    case RANGE -> Requests.range(keyspace, delete.getRange());
                    case KEYS_NOT_SET -> throw namesNoKey("delete");
                };
        return new Command.Delete(keys, Previous.of(delete.getReturnPrevious()));
    }

    private Query read(TxnRead read) {
        Keys keys =
                switch (read.getKeysCase()) {
                    case KEY -> one(read.getKey());
                    case RANGE -> Requests.range(keyspace, read.getRange());
                    case KEYS_NOT_SET -> throw namesNoKey("read");
                };
        return new Query(
                keys,
                Requests.limit(read.getLimit()),
                content(read.getContent(), read.getContentValue()),
                RangeSelection.filter(
                        read.getMinModRevision(),
                        read.getMaxModRevision(),
                        read.getMinCreateRevision(),
                        read.getMaxCreateRevision()),
                new Selection.Order(
                        RangeSelection.by(read.getSort(), read.getSortValue()),
                        RangeSelection.direction(read.getOrder(), read.getOrderValue())));
    }

    private static Query.Content content(RangeContent content, int number) {
        return switch (content) {
            case RANGE_CONTENT_UNSPECIFIED -> Query.Content.VALUES;
            case RANGE_CONTENT_KEYS -> Query.Content.KEYS;
            case RANGE_CONTENT_COUNT -> Query.Content.COUNT;
            case UNRECOGNIZED -> throw GrpcErrors.invalid("unknown content " + number);
        };
    }

    private Compare compare(io.quorate.v1.Compare compare) {
        Keys keys =
                switch (compare.getKeysCase()) {
                    case KEY -> one(compare.getKey());
                    case RANGE -> Requests.range(keyspace, compare.getRange());
                    case KEYS_NOT_SET -> throw namesNoKey("compare");
                };
        Relation relation =
                switch (compare.getRelation()) {
                    case EQUAL -> Relation.EQUAL;
                    case NOT_EQUAL -> Relation.NOT_EQUAL;
                    case LESS -> Relation.LESS;
                    case GREATER -> Relation.GREATER;
                    case RELATION_UNSPECIFIED ->
                            throw GrpcErrors.invalid("a condition has no relation");
                    case UNRECOGNIZED ->
                            throw GrpcErrors.invalid(
                                    "unknown relation " + compare.getRelationValue());
                };
        Test test =
                switch (compare.getOperandCase()) {
                    case VALUE -> new Test.Value(relation, Requests.bytes(compare.getValue()));
                    case VERSION -> new Test.Number(Field.VERSION, relation, compare.getVersion());
                    case CREATE_REVISION ->
                            new Test.Number(
                                    Field.CREATE_REVISION, relation, compare.getCreateRevision());
                    case MOD_REVISION ->
                            new Test.Number(Field.MOD_REVISION, relation, compare.getModRevision());
                    case LEASE -> new Test.Number(Field.LEASE, relation, compare.getLease());
                    case OPERAND_NOT_SET -> throw GrpcErrors.invalid("a condition has no operand");
                };
        return new Compare(keys, test);
    }

    private Keys.One one(ByteString key) {
        return new Keys.One(keyspace, Requests.bytes(key));
    }

    private static RuntimeException namesNoKey(String what) {
        return GrpcErrors.invalid(
                "a " + what + " of the transaction has neither a key nor a range");
    }
}
