package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.v1.CheckChangeRequest;
import io.quorate.v1.CheckResponse;
import io.quorate.v1.CheckStopRequest;
import io.quorate.v1.ClusterGrpc;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Dry-runs the methods of {@link ClusterChanges}, and reports their effect on each keyspace. The
 * client needs to reach only one member, which asks the others. A future fails only with a {@link
 * KvException}. An invalid change gets the same error as in a real run. A member that is too old to
 * support dry runs answers {@code UNSUPPORTED}.
 */
public final class ClusterChecks {

    private final CallFactory calls;

    ClusterChecks(KvClient client) {
        this.calls = client.inGroup(Groups.FIRST).calls;
    }

    /** Checks whether all keyspaces stay available if these members stop now. Needs no majority. */
    public CompletableFuture<CheckResult> stop(Collection<String> ids) {
        var request = CheckStopRequest.newBuilder().addAllIds(List.copyOf(ids)).build();
        var method = ClusterGrpc.getCheckStopMethod();
        return calls.request(CallKind.SLOW_LOCAL_READ, method, request, ClusterChecks::result)
                .userFuture();
    }

    /** Checks {@link ClusterChanges#addVoters}. */
    public CompletableFuture<CheckResult> addVoters(Map<String, String> addresses) {
        return check(change().setAdd(ClusterChanges.addition(addresses)));
    }

    /** Checks {@link ClusterChanges#addLearners}. */
    public CompletableFuture<CheckResult> addLearners(Map<String, String> addresses) {
        return check(change().setAdd(ClusterChanges.addition(addresses).setAsLearners(true)));
    }

    /** Checks {@link ClusterChanges#remove}. */
    public CompletableFuture<CheckResult> remove(Collection<String> ids) {
        return check(change().setRemove(ClusterChanges.removal(ids)));
    }

    /** Checks {@link ClusterChanges#replace}. */
    public CompletableFuture<CheckResult> replace(String id, String newId, String address) {
        return check(change().setReplace(ClusterChanges.replacement(id, newId, address)));
    }

    /** Dry-runs {@link ClusterChanges#promote}, which turns learners into voters. */
    public CompletableFuture<CheckResult> promote(Collection<String> ids) {
        return check(change().setPromote(ClusterChanges.promotion(ids)));
    }

    private static CheckChangeRequest.Builder change() {
        return CheckChangeRequest.newBuilder();
    }

    private CompletableFuture<CheckResult> check(CheckChangeRequest.Builder request) {
        var method = ClusterGrpc.getCheckChangeMethod();
        return calls.request(CallKind.WAIT, method, request.build(), ClusterChecks::result)
                .userFuture();
    }

    private static CheckResult result(CheckResponse response) {
        List<CheckResult.Impact> impacts = new ArrayList<>();
        for (var one : response.getImpactsList())
            impacts.add(
                    new CheckResult.Impact(
                            one.getGroup(), one.getKeyspace(), one.getSafe(), one.getReason()));
        return new CheckResult(Wire.header(response.getHeader()), List.copyOf(impacts));
    }
}
