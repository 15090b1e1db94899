/**
 * What calls run on: the event loop and its timers, the clock of leases, and the executors that
 * keep users' code off the loop. It is not API, and must not know gRPC calls or their messages.
 *
 * <p>Start reading at {@code ClientLoop}.
 */
package io.quorate.client.internal.loop;
