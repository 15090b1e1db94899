package io.quorate.api.etcd;

import io.grpc.StatusRuntimeException;
import io.quorate.etcd.Etcd;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A step of an etcd transaction. {@code origin} is the client's operation that it came from. */
sealed interface TxnStep {

    record Put(Etcd.RequestOp origin, Etcd.PutRequest request) implements TxnStep {}

    record Delete(Etcd.RequestOp origin, EtcdKeys keys) implements TxnStep {}

    record Read(Etcd.RequestOp origin, RangeQuery query) implements TxnStep {}

    /** A step whose result is known before the transaction runs. */
    record Known(Etcd.RequestOp origin, Etcd.ResponseOp result) implements TxnStep {}

    /** A step that fails the whole transaction if it is reached. */
    record Failing(StatusRuntimeException why) implements TxnStep {}

    record Branch(
            Etcd.RequestOp origin,
            List<Etcd.Compare> compares,
            List<TxnStep> success,
            List<TxnStep> failure)
            implements TxnStep {

        Branch map(UnaryOperator<List<TxnStep>> change) {
            return new Branch(origin, compares, change.apply(success), change.apply(failure));
        }

        /** This branch, and all branches nested in it at any depth. */
        Stream<Branch> branches() {
            return all().filter(Branch.class::isInstance).map(Branch.class::cast);
        }
    }

    /** This step and, if it is a branch, all steps nested in it at any depth. */
    default Stream<TxnStep> all() {
        if (!(this instanceof Branch branch)) return Stream.of(this);
        var inner = Stream.concat(branch.success().stream(), branch.failure().stream());
        return Stream.concat(Stream.of(this), inner.flatMap(TxnStep::all));
    }

    /** The keys that this step itself changes. */
    default Optional<EtcdKeys> written() {
        return switch (this) {
            case Put put -> Optional.of(EtcdKeys.one(put.request().getKey()));
            case Delete delete -> Optional.of(delete.keys());
            case Read _, Known _, Failing _, Branch _ -> Optional.empty();
        };
    }
}
