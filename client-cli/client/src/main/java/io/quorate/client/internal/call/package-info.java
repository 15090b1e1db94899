/**
 * What calls run on: the tasks and timers of the event loop, the clock of leases, and the executors
 * that keep users' code off the loop. It is not API, and must not know gRPC calls or their
 * messages.
 *
 * <p>Start reading at {@code LoopTask}.
 */
package io.quorate.client.internal.call;
