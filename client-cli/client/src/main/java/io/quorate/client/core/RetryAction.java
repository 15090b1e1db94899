package io.quorate.client.core;

/** How to retry an operation that a member refused, and that therefore had no effect. */
enum RetryAction {
    /** Do not retry: every member would reject the operation again. */
    NONE,
    /** Back off and retry: the same member may accept the operation in a moment. */
    TIME,
    /** Retry at the member that the rejection names or, if it names none, at another member. */
    NAMED_MEMBER,
    /** Retry at another member. */
    ANOTHER_MEMBER,
    /** Retry with a fresh credential, a few times at most. */
    SIGN_IN
}
