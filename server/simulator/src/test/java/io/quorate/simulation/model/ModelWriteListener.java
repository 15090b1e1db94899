package io.quorate.simulation.model;

import io.quorate.core.command.Rejection;
import io.quorate.simulation.client.Operation;

/** Learns of every write that is carried out. */
public interface ModelWriteListener {

    /** An operation has put its value. */
    void tookEffect(long operation, long revision);

    /**
     * A transaction is done, whatever it came to.
     *
     * @param reply what its caller has to be told
     */
    void carriedOut(long operation, Operation.Reply reply);

    /** A change is not done. */
    void refused(long operation, Rejection why);

    /** A compare held of what a leader of an earlier term wrote. */
    void heldAfterFailover();
}
