package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.client.core.Failure;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.v1.MultiTxnResponse;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The result of a transaction across keyspaces: all its parts are done, or a compare failed. */
public final class MultiTxnResult implements CallResult {

    /** A compare that did not hold. {@code index} counts the compares of its part from 0. */
    public record FailedCompare(String keyspace, int index, Compare compare) {}

    private final Header header;
    private final ByteString sessionToken;
    private final Optional<FailedCompare> failed;
    private final Map<String, Header> headers = new LinkedHashMap<>();
    private final Map<String, TxnResult> parts = new LinkedHashMap<>();

    MultiTxnResult(MultiTxn txn, MultiTxnResponse response) {
        this.header = Wire.header(response.getHeader());
        this.sessionToken = response.getHeader().getSessionToken();
        for (int i = 0; i < response.getPartsCount(); i++) {
            String keyspace = txn.parts().get(i).keyspace();
            TxnResult part = TxnWire.result(response.getParts(i));
            headers.put(keyspace, part.header());
            if (!response.getResultsNotKept()) parts.put(keyspace, part);
        }
        if (response.getSucceeded()) {
            this.failed = Optional.empty();
            return;
        }
        MultiTxn.Part part = txn.parts().get(response.getFailed().getPart());
        int index = response.getFailed().getCompare();
        headers.put(part.keyspace(), Wire.header(response.getFailed().getHeader()));
        Compare compare = part.txn().compares().get(index);
        this.failed = Optional.of(new FailedCompare(part.keyspace(), index, compare));
    }

    /** The response header from the consensus group that coordinated the transaction. */
    @Override
    public Header header() {
        return header;
    }

    /** The session's token, with the revision in each group. A part may have had several. */
    Token sessionToken() {
        return Token.of(sessionToken);
    }

    /** Whether all compares held, so that all parts are done. */
    public boolean succeeded() {
        return failed.isEmpty();
    }

    /** The compare that failed; empty if all held. The compares after it were not checked. */
    public Optional<FailedCompare> failed() {
        return failed;
    }

    /**
     * The header of each part by keyspace, in the order of the parts. A header has the revision
     * that its part wrote. If the part changed nothing, the header has the revision that the part
     * read. After a failed compare, only that compare's keyspace is present. A part in several
     * partitions has the header of the lowest.
     */
    public Map<String, Header> headers() {
        return Collections.unmodifiableMap(headers);
    }

    /**
     * The results of the transaction's part in one keyspace.
     *
     * @throws IllegalArgumentException if no part took effect in this keyspace
     * @throws DoneException if the transaction took effect, but the client had to resend it, and
     *     its results exceeded the 64 KiB that the cluster keeps for answering retries
     */
    public TxnResult in(String keyspace) {
        String name = MultiTxn.nameOf(keyspace);
        if (!succeeded() || !headers.containsKey(name))
            throw new IllegalArgumentException("no part was done in keyspace '" + name + "'");
        if (parts.containsKey(name)) return parts.get(name);
        String why = "the results were too large to keep";
        throw KvException.of(
                new Failure(Outcome.DONE, Reason.ANSWER_NOT_KEPT, why, LeaderHint.NONE));
    }

    @Override
    public String toString() {
        return "MultiTxnResult[failed=" + failed + ", headers=" + headers + "]";
    }
}
