package io.quorate.adapter.grpc.dynamo;

import io.quorate.adapter.grpc.call.Requests;
import io.quorate.adapter.grpc.call.Token;
import io.quorate.core.Bytes;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Session;
import io.quorate.v1.QuorumOptions;
import io.quorate.v1.RequestContext;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * The validated options of a request to a ring.
 *
 * @param token of its session, if it has one
 */
record Asked(RequestContext context, Optional<Token> token, Call.Terms terms) {

    Call.Repair repair() {
        return context.getQuorum().getBackgroundRepair()
                ? Call.Repair.BACKGROUND
                : Call.Repair.CONFIRMED;
    }

    /**
     * @param value empty for a delete
     */
    Call.Write write(Bytes key, Optional<Bytes> value) {
        QuorumOptions options = context.getQuorum();
        var counting = options.getSloppy() ? Call.Counting.SLOPPY : Call.Counting.REPLICAS;
        var r = options.hasR() ? OptionalInt.of(options.getR()) : OptionalInt.empty();
        return new Call.Write(key, value, Requests.bytes(options.getContext()), counting, terms, r);
    }

    /** The same for the next page of a range. */
    Asked continuing(Session session) {
        if (token.isEmpty()) return this;
        return new Asked(
                context,
                token,
                new Call.Terms(
                        terms.quorum(), terms.timeoutNanos(), session, terms.sessionWaitNanos()));
    }
}
