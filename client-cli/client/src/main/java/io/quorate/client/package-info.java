/**
 * The Java client. It finds the leader, retries what is safe to retry, and names the outcome of
 * each failure: done, not done or unknown. It must not know kvctl or the server.
 *
 * <p>Start reading at {@link io.quorate.client.KvClient}. {@code CallFactory} turns its methods
 * into calls, and the classes here translate between the public types and the protocol's messages.
 * The rules for retries are in {@code client.core}, and {@code client.internal} carries them out.
 * All calls of a client run on its one event loop, and users' code runs elsewhere: {@code
 * UserFuture} and {@code ListenerDispatcher} ensure that.
 */
package io.quorate.client;
