package io.quorate.replica.api;

import io.quorate.core.dynamo.api.RingReply;

/** The callback for a call to a quorum keyspace. Gets exactly one result, on the event loop. */
public interface RingCallback {

    /** Receives the quorum keyspace's response. */
    void replied(RingReply reply);

    /** The node refused the call before it reached the quorum keyspace. */
    void failed(Failure failure);
}
