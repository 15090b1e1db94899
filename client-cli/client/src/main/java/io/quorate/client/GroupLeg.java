package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;

import java.util.Optional;

/** The part of a call that goes to one group. */
interface GroupLeg {

    GroupContext group();

    /** The client's registration with that group, if the call needs one. */
    Optional<Registration> registration();

    /** When the whole call ends. */
    long deadlineNanos();

    /**
     * Higher for a call that the event loop took later, or equal if none can overtake the other.
     */
    long turn();

    /**
     * This leg has failed. Returns whether the call is rerouted to another group. If not, the leg
     * notifies the caller.
     */
    boolean reroutes(KvException why);

    default CallMachine machine(CallKind kind) {
        return new CallMachine(group().routing(), kind, deadlineNanos());
    }

    /** Passes the end of this leg on to the caller, if it is the end of the call. */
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
