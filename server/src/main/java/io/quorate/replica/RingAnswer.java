package io.quorate.replica;

import io.quorate.core.dynamo.Reply;

/** The callback for a call to a quorum keyspace. One method is called once, on the loop. */
public interface RingAnswer {

    /** The ring has responded. */
    void replied(Reply reply);

    /** The node refused the call before the ring saw it. */
    void failed(Failure failure);
}
