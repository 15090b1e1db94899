package io.quorate.client.core;

/** How to retry after a member refused an operation as not done. */
enum RetryAction {
    /** Nothing: every member would refuse it again. */
    NONE,
    /** Time: the same member may accept it in a moment. */
    TIME,
    /** The member that the refusal names or, if it names none, another member. */
    NAMED_MEMBER,
    /** Another member. */
    ANOTHER_MEMBER,
    /** A fresh credential, a few times at most. */
    SIGN_IN
}
