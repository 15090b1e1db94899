package io.quorate.client;

/**
 * The result of changing a counter or a set.
 *
 * @param sum after an increment: the counter, as far as the replicas that answered know it
 */
public record UpdateResult(Header header, long sum) implements CallResult {}
