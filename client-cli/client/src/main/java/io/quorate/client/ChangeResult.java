package io.quorate.client;

/**
 * The result of a committed membership change. The cluster completes the change even if the leader
 * changes. {@link MemberStatus#phase} shows when it is complete.
 */
public record ChangeResult(Header header) implements CallResult {}
