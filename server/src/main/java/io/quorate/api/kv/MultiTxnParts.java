package io.quorate.api.kv;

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
import io.quorate.v1.TxnResponse;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The parts of one multi-keyspace transaction, one part per keyspace. To build the command, this
 * merges the parts that belong to the same group. It later splits the outcome back into one result
 * per part.
 */
final class MultiTxnParts {

    record Place(GroupId group, int keyspace) {}

    /** A part, with its index in the request. */
    private record Part(int position, MultiTxnPart request, Place place) {}

    /** The parts, sorted by group, and within a group in request order. */
    private final List<Part> parts;

    /** {@code places} gives the group and keyspace id of each part, in request order. */
    MultiTxnParts(MultiTxnRequest request, List<Place> places) {
        this.parts =
                IntStream.range(0, places.size())
                        .mapToObj(i -> new Part(i, request.getParts(i), places.get(i)))
                        .sorted(Comparator.comparing(part -> part.place().group()))
                        .toList();
    }

    GroupId coordinator() {
        return parts.getFirst().place().group();
    }

    /** The name of the first part's keyspace, whose group coordinates the transaction. */
    String firstKeyspace() {
        return MultiTxns.keyspace(parts.getFirst().request());
    }

    private List<GroupId> groups() {
        return parts.stream().map(part -> part.place().group()).distinct().toList();
    }

    private List<Part> in(GroupId group) {
        return parts.stream().filter(part -> part.place().group().equals(group)).toList();
    }

    /** Builds the whole transaction as one command. Throws a gRPC error if a part is invalid. */
    Command.MultiTxn command() {
        return new Command.MultiTxn(groups().stream().map(this::joined).toList());
    }

    private TxnPart joined(GroupId group) {
        var all = new Command.Txn(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (Part part : in(group)) {
            Command.Txn txn = TxnRequests.command(part.place().keyspace(), part.request().getTxn());
            all.compares().addAll(txn.compares());
            all.success().addAll(txn.success());
            all.failure().addAll(txn.failure());
        }
        return new TxnPart(group, all);
    }

    /** Whether an outcome fits this request in its kind, its number of groups and its results. */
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
        parts.forEach(part -> all.addAllSuccess(part.request().getTxn().getSuccessList()));
        return WriteResponses.matches(all.build(), succeeded(committed.results()));
    }

    private static Outcome.Txn succeeded(List<Outcome> results) {
        return new Outcome.Txn(0, Outcome.Branch.SUCCESS, results);
    }

    private Optional<FailedCompare.Builder> failed(Outcome.Unmet unmet) {
        int compare = unmet.compare();
        for (Part part : in(unmet.group())) {
            int compares = part.request().getTxn().getComparesCount();
            if (compare < compares)
                return Optional.of(
                        FailedCompare.newBuilder().setPart(part.position()).setCompare(compare));
            compare -= compares;
        }
        return Optional.empty();
    }

    /** Builds the response from an outcome, which must fit this request ({@link #matches}). */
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
        var responses = new TxnResponse[parts.size()];
        int next = 0;
        for (Part part : parts) {
            Txn txn = part.request().getTxn();
            var its = TxnResponse.newBuilder().setHeader(headers.apply(part.place().group()));
            int end = next + txn.getSuccessCount();
            if (end > results.size()) response.setResultsNotKept(true);
            else its.setResult(WriteResponses.result(txn, succeeded(results.subList(next, end))));
            responses[part.position()] = its.build();
            next = end;
        }
        response.addAllParts(List.of(responses));
    }
}
