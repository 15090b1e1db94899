package io.quorate.core.access;

/** The decision on a request. */
public enum Access {
    ALLOWED,
    /** The user lacks a right. */
    DENIED,
    /** The credential has ended, or there is none and anonymous lacks a right. */
    UNAUTHENTICATED
}
