package io.quorate.client;

/**
 * The result of registering a client.
 *
 * @param id an id that no other client ever gets
 * @param ttlMs how long the registration lasts after the cluster last heard from the client
 */
record RegisterResult(Header header, long id, long ttlMs) implements CallResult {}
