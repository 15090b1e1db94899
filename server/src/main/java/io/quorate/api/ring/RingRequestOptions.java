package io.quorate.api.ring;

import io.quorate.call.Requests;
import io.quorate.call.SessionTokenState;
import io.quorate.core.Bytes;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.v1.QuorumOptions;
import io.quorate.v1.RequestContext;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * The validated options of a request to a quorum keyspace, with its session token if it has one.
 */
record RingRequestOptions(
        RequestContext context, Optional<SessionTokenState> token, RingRequest.Options terms) {

    RingRequest.RepairMode repair() {
        if (context.getQuorum().getForBackup()) return RingRequest.RepairMode.BACKGROUND_FOR_BACKUP;
        return context.getQuorum().getBackgroundRepair()
                ? RingRequest.RepairMode.BACKGROUND
                : RingRequest.RepairMode.CONFIRMED;
    }

    RingRequest.Write write(Bytes key, Mutation mutation) {
        QuorumOptions options = context.getQuorum();
        var quorumMode =
                options.getSloppy()
                        ? RingRequest.QuorumMode.SLOPPY
                        : RingRequest.QuorumMode.REPLICAS;
        var r = options.hasR() ? OptionalInt.of(options.getR()) : OptionalInt.empty();
        return new RingRequest.Write(
                key, mutation, Requests.bytes(options.getContext()), quorumMode, terms, r);
    }

    /**
     * The options for reading the next page of a range. If the request has a session token, the new
     * options continue from {@code session}, the session's state after the previous page.
     */
    RingRequestOptions forNextPage(RingSession session) {
        if (token.isEmpty()) return this;
        return new RingRequestOptions(context, token, terms.with(terms.quorum(), session));
    }
}
