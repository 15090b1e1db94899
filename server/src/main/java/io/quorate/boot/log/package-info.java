/**
 * Configures logging, and writes the log without blocking the event loop. It must not know how a
 * node is built.
 *
 * <p>Start at {@code Logging}. {@code NodeEvents} turns the events of a replica into log lines,
 * metrics and entries of the web console.
 */
package io.quorate.boot.log;
