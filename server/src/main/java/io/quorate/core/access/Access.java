package io.quorate.core.access;

/** The decision on a request. Rows hold it by its position. */
public enum Access {
    ALLOWED,
    /** The user lacks a right. */
    DENIED,
    /** The credential has ended, or there is none and anonymous lacks a right. */
    UNAUTHENTICATED
}
