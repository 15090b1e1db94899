package io.quorate.client;

/**
 * The result of a leadership transfer. {@code leader} is the new leader's id; empty if the member
 * that answers does not know it yet.
 */
public record TransferResult(Header header, String leader) implements CallResult {}
