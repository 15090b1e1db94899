/**
 * The client's event loop and timers, the clock for leases, and the executors that keep users' code
 * off the loop. This package is not API, and must not depend on gRPC calls or their messages.
 *
 * <p>Start reading at {@code ClientLoop}.
 */
package io.quorate.client.internal.loop;
