package io.quorate.client.core;

/** An action that a call's state machine asks the surrounding I/O code to perform. */
public sealed interface Effect {

    /** Send the request. Then report exactly one of Answered, Refused, Broken or NotSignedIn. */
    record Send(Endpoint to) implements Effect {}

    /** End the current attempt. The client's I/O code still reports how it ended. */
    record Abandon() implements Effect {}

    /**
     * Tells the caller to wait until {@link CallMachine#dueNanos()}, or until an {@link
     * Input.LeaderFound} arrives.
     */
    record Wait(long nanos) implements Effect {}

    /** Tell every waiting call of this client that the leader is found. */
    record WakeWaiting() implements Effect {}

    /** Hand the response to the caller. The call is over. */
    record Succeed() implements Effect {}

    /** Hand the failure to the caller. The call is over. */
    record Fail(Failure failure) implements Effect {}
}
