package io.quorate.client;

/**
 * The cluster has registered a client.
 *
 * @param id an id that no other client ever gets
 * @param ttlMs how long the registration lasts after the last sign of the client
 */
record RegisterResult(Header header, long id, long ttlMs) implements CallResult {}
