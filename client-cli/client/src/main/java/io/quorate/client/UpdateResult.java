package io.quorate.client;

/**
 * A counter or a set is changed.
 *
 * @param sum after an increment: the counter, as far as the replicas that answered know it
 */
public record UpdateResult(Header header, long sum) implements CallResult {}
