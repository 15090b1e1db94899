package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;

import java.util.Optional;

/**
 * One leg of a call: its attempts at one group. A call that is rerouted to another group gets a new
 * leg.
 */
interface GroupLeg {

    GroupContext group();

    /** The client's exactly-once registration with this leg's group, if the call needs one. */
    Optional<Registration> registration();

    /** The deadline of the whole call, across all groups that it tries. */
    long deadlineNanos();

    /**
     * A counter value that orders calls by when they began on the event loop; 0 for a call that is
     * never rerouted, and so cannot be reordered.
     */
    long turn();

    /**
     * Reports that the call failed at this group. Returns whether it is rerouted to another group;
     * if not, the caller must be told of the failure.
     */
    boolean reroutes(KvException why);

    default CallMachine machine(CallKind kind) {
        return new CallMachine(group().routing(), kind, deadlineNanos());
    }

    /** Wraps the caller's completion, so that it is not told of a failure that is rerouted. */
    default <T> Completion<T> ending(Completion<T> caller) {
        return new Completion<>() {
            @Override
            public void succeeded(T result) {
                caller.succeeded(result);
            }

            @Override
            public void failed(KvException why) {
                if (!reroutes(why)) caller.failed(why);
            }
        };
    }

    /**
     * The only leg (the attempts at one group) of a call whose group is certain, so that it is
     * never rerouted.
     */
    record Only(GroupContext group, Optional<Registration> registration, long deadlineNanos)
            implements GroupLeg {

        @Override
        public long turn() {
            return 0;
        }

        @Override
        public boolean reroutes(KvException why) {
            return false;
        }

        @Override
        public <T> Completion<T> ending(Completion<T> caller) {
            return caller;
        }
    }
}
