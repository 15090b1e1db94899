package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;

import java.util.Optional;

/** The part of a call that goes to one group. */
interface GroupLeg {

    GroupContext group();

    /** The client's registration with that group, if the call needs one. */
    Optional<Registration> registration();

    /** The deadline of the whole call, across all its legs. */
    long deadlineNanos();

    /** The call's position in the event loop's order; equal for calls that cannot be reordered. */
    long turn();

    /**
     * This leg has failed. Returns whether the call is rerouted to another group. If not, the leg
     * notifies the caller.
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

    /** The only leg of a call whose group is certain. */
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
