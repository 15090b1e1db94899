package io.quorate.client;

/**
 * The change of the members is committed. The cluster completes it even if the leader changes.
 * {@link MemberStatus#phase} shows when it is complete.
 */
public record ChangeResult(Header header) implements CallResult {}
