package io.quorate.api.kv;

import io.quorate.call.ApiError;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.SessionTokenState;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.GroupId;
import io.quorate.core.session.Floor;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.FailedCompare;
import io.quorate.v1.MultiTxnPart;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.MultiTxnResponse;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnOperationResult;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.TxnResult;
import io.quorate.wire.Partitioner;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Regroups a multi-keyspace transaction by consensus group. The client's request has one part per
 * keyspace, but the replicated command needs one part per group. So this class splits each
 * keyspace's part by partition, and merges the pieces that belong to the same group. It also
 * converts the command's outcome back into one result per keyspace.
 */
final class MultiTxnParts {

    /**
     * Where one of the transaction's keyspaces is stored.
     *
     * @param group the keyspace's consensus group; for a partitioned keyspace, the group of
     *     partition 0
     * @param keyspace the keyspace's id
     */
    record Place(GroupId group, int keyspace, Optional<Partitioner> partitioner) {

        /**
         * The group that stores the keys of a compare or an operation. Throws a gRPC error if the
         * keys span several partitions.
         */
        GroupId groupOf(Object step) {
            if (partitioner.isEmpty()) return group;
            BitSet partitions = partitioner.get().ofRequest(step);
            if (partitions.cardinality() > 1)
                throw ApiError.UNSUPPORTED.notDone(
                        "a range or a nested transaction spans partitions: name its keys,"
                                + " or keep it below one partition key");
            return new GroupId(group.value() + Math.max(0, partitions.nextSetBit(0)));
        }
    }

    /**
     * A transaction's compares and operations for one keyspace in one consensus group. The client's
     * request has one part per keyspace, and normally each part becomes one piece. If the keyspace
     * is partitioned, the part becomes one piece for each partition that it touches.
     *
     * @param position the index of the original part in the request
     * @param compares for each compare of {@code txn}, its index in the original part
     * @param operations for each success operation of {@code txn}, its index in the original part
     */
    private record Piece(
            int position,
            GroupId group,
            int keyspace,
            Txn.Builder txn,
            List<Integer> compares,
            List<Integer> operations) {}

    private final MultiTxnRequest request;

    /**
     * The transaction's compares and operations, divided by keyspace and consensus group. Sorted by
     * group, and within a group in request order.
     */
    private final List<Piece> pieces = new ArrayList<>();

    /**
     * Splits the request by consensus group.
     *
     * @param places where each part's keyspace is stored, in the order of the request's parts
     */
    MultiTxnParts(MultiTxnRequest request, List<Place> places) {
        this.request = request;
        for (int i = 0; i < places.size(); i++) split(i, places.get(i));
        pieces.sort(Comparator.comparing(Piece::group));
    }

    private void split(int position, Place place) {
        Txn txn = request.getParts(position).getTxn();
        Map<GroupId, Piece> byGroup = new TreeMap<>();
        Function<Object, Piece> pieceOf =
                step ->
                        byGroup.computeIfAbsent(
                                place.groupOf(step),
                                group ->
                                        new Piece(
                                                position,
                                                group,
                                                place.keyspace(),
                                                Txn.newBuilder(),
                                                new ArrayList<>(),
                                                new ArrayList<>()));
        for (int i = 0; i < txn.getComparesCount(); i++) {
            Piece piece = pieceOf.apply(txn.getCompares(i));
            piece.txn().addCompares(txn.getCompares(i));
            piece.compares().add(i);
        }
        for (int i = 0; i < txn.getSuccessCount(); i++) {
            Piece piece = pieceOf.apply(txn.getSuccess(i));
            piece.txn().addSuccess(txn.getSuccess(i));
            piece.operations().add(i);
        }
        txn.getFailureList()
                .forEach(operation -> pieceOf.apply(operation).txn().addFailure(operation));
        pieces.addAll(byGroup.values());
    }

    GroupId coordinator() {
        return pieces.getFirst().group();
    }

    /**
     * The name of the request's first keyspace in the coordinating group. Of the consensus groups
     * that the transaction involves, the lowest-numbered one coordinates it.
     */
    String firstKeyspace() {
        return MultiTxns.keyspace(request.getParts(pieces.getFirst().position()));
    }

    List<GroupId> groups() {
        return pieces.stream().map(Piece::group).distinct().toList();
    }

    private List<Piece> in(GroupId group) {
        return pieces.stream().filter(piece -> piece.group().equals(group)).toList();
    }

    /** Builds the whole transaction as one command. Throws a gRPC error if a part is invalid. */
    Command.MultiTxn command() {
        return new Command.MultiTxn(groups().stream().map(this::joined).toList());
    }

    private TxnPart joined(GroupId group) {
        var all = new Command.Txn(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (Piece piece : in(group)) {
            Command.Txn txn = TxnRequests.command(piece.keyspace(), piece.txn().build());
            all.compares().addAll(txn.compares());
            all.success().addAll(txn.success());
            all.failure().addAll(txn.failure());
        }
        return new TxnPart(group, all);
    }

    /**
     * Whether an outcome has the shape that this request would produce: the right type, the right
     * number of groups, and results that fit the request's operations.
     */
    boolean matches(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Unmet unmet -> failed(unmet).isPresent();
            case Outcome.Committed committed ->
                    committed.revisions().size() == groups().size()
                            && (committed.results().isEmpty() || matchesResults(committed));
            case Outcome _ -> false;
        };
    }

    private boolean matchesResults(Outcome.Committed committed) {
        var all = Txn.newBuilder();
        pieces.forEach(piece -> all.addAllSuccess(piece.txn().getSuccessList()));
        return WriteResponses.matches(all.build(), succeeded(committed.results()));
    }

    private static Outcome.Txn succeeded(List<Outcome> results) {
        return new Outcome.Txn(0, Outcome.Branch.SUCCESS, results);
    }

    private Optional<FailedCompare.Builder> failed(Outcome.Unmet unmet) {
        int compare = unmet.compare();
        for (Piece piece : in(unmet.group())) {
            int compares = piece.compares().size();
            if (compare < compares)
                return Optional.of(
                        FailedCompare.newBuilder()
                                .setPart(piece.position())
                                .setCompare(piece.compares().get(compare)));
            compare -= compares;
        }
        return Optional.empty();
    }

    /**
     * Builds the client's response from the outcome of running the transaction: either a commit or
     * a failed compare. The caller must pass an outcome for which {@link #matches} returns true.
     */
    MultiTxnResponse response(
            Outcome outcome,
            ReplicaPosition position,
            ResponseHeaders headers,
            Optional<SessionTokenState> session) {
        var response = MultiTxnResponse.newBuilder();
        Map<GroupId, Floor> met = new TreeMap<>();
        if (outcome instanceof Outcome.Unmet unmet) {
            met.put(unmet.group(), new Floor(position.epoch(), unmet.revision()));
            ResponseHeader header = headers.ofPart(unmet.group(), met.get(unmet.group()));
            response.setFailed(failed(unmet).orElseThrow().setHeader(header));
        } else if (outcome instanceof Outcome.Committed committed) {
            List<GroupId> groups = groups();
            for (int i = 0; i < groups.size(); i++)
                met.put(groups.get(i), new Floor(position.epoch(), committed.revisions().get(i)));
            response.setSucceeded(true);
            addParts(response, committed.results(), group -> headers.ofPart(group, met.get(group)));
        }
        return response.setHeader(headers.ofMultiTxn(position, met, session)).build();
    }

    private void addParts(
            MultiTxnResponse.Builder response,
            List<Outcome> results,
            Function<GroupId, ResponseHeader> headers) {
        boolean isKept =
                results.size()
                        == pieces.stream().mapToInt(piece -> piece.operations().size()).sum();
        response.setResultsNotKept(!isKept);
        for (MultiTxnPart part : request.getPartsList()) {
            TxnResponse.Builder txnResponse = response.addPartsBuilder();
            int operations = part.getTxn().getSuccessCount();
            if (isKept)
                txnResponse
                        .getResultBuilder()
                        .setSucceeded(true)
                        .addAllResults(
                                Collections.nCopies(
                                        operations, TxnOperationResult.getDefaultInstance()));
        }
        int next = 0;
        for (Piece piece : pieces) {
            TxnResponse.Builder txnResponse = response.getPartsBuilder(piece.position());
            if (!txnResponse.hasHeader()) txnResponse.setHeader(headers.apply(piece.group()));
            if (!isKept) continue;
            int end = next + piece.operations().size();
            TxnResult result =
                    WriteResponses.result(
                            piece.txn().build(), succeeded(results.subList(next, end)));
            for (int i = 0; i < result.getResultsCount(); i++)
                txnResponse
                        .getResultBuilder()
                        .setResults(piece.operations().get(i), result.getResults(i));
            next = end;
        }
    }
}
