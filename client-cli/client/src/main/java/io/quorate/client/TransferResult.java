package io.quorate.client;

/**
 * The leader has transferred its leadership.
 *
 * @param leader the new leader's id; empty if the member that answers does not know it yet
 */
public record TransferResult(Header header, String leader) implements CallResult {}
