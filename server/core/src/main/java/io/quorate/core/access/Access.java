package io.quorate.core.access;

/** The result of authorizing a request. It is stored by ordinal, so keep the order. */
public enum Access {
    ALLOWED,
    DENIED,
    /** The credential is no longer valid, or an anonymous caller lacks a permission. */
    UNAUTHENTICATED
}
