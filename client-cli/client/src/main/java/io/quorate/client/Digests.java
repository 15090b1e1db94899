package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.internal.route.RoutingMode;
import io.quorate.v1.CompareDigestsRequest;
import io.quorate.v1.CompareDigestsResponse;
import io.quorate.v1.DigestsGrpc;
import io.quorate.v1.MemberDigest;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Detects corruption by comparing digests of the members' states at the same log index. */
public final class Digests {

    private final KvClient client;

    Digests(KvClient client) {
        this.client = client;
    }

    /**
     * Waits until the members have compared states that are no older than this call, and returns
     * what each member reported. This takes up to two of the servers' comparison periods.
     *
     * @throws KvException if no member answers in time
     */
    public DigestComparison compare() {
        return compared().await();
    }

    /** Compares the members' states, as {@link #compare} does, without waiting. */
    public CompletableFuture<DigestComparison> compareAsync() {
        return compared().userFuture();
    }

    private PreparedCall<DigestComparison> compared() {
        var method = DigestsGrpc.getCompareMethod();
        var request = CompareDigestsRequest.newBuilder().setKnowsPartitions(true).build();
        return client.calls.request(
                RoutingMode.KNOWN, CallKind.SLOW_LOCAL_READ, method, request, Digests::comparison);
    }

    private static DigestComparison comparison(CompareDigestsResponse response) {
        List<DigestComparison.MemberDigest> members =
                response.getMembersList().stream().map(Digests::member).toList();
        return new DigestComparison(
                Wire.header(response.getHeader()),
                response.getIndex(),
                members,
                switch (response.getVerdict()) {
                    case ALIKE -> DigestComparison.Verdict.ALIKE;
                    case UNSOUND -> DigestComparison.Verdict.UNSOUND;
                    case DIVIDED -> DigestComparison.Verdict.DIVIDED;
                    case DIGEST_VERDICT_UNSPECIFIED, UNRECOGNIZED -> DigestComparison.Verdict.OTHER;
                },
                response.getSound());
    }

    private static DigestComparison.MemberDigest member(MemberDigest member) {
        return new DigestComparison.MemberDigest(
                member.getNode(),
                member.getVoter(),
                switch (member.getState()) {
                    case TOLD -> DigestComparison.State.TOLD;
                    case DAMAGED -> DigestComparison.State.DAMAGED;
                    case SILENT -> DigestComparison.State.SILENT;
                    case DIGEST_STATE_UNSPECIFIED, UNRECOGNIZED -> DigestComparison.State.OTHER;
                },
                member.getRevision(),
                Bytes.of(member.getDigest()));
    }
}
