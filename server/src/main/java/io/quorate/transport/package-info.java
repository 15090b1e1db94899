/**
 * Handles sockets, connections and raw bytes, for both clients and peers. This package must not
 * interpret messages.
 *
 * <p>Start reading at {@link io.quorate.transport.ConnectionTracker}.
 */
package io.quorate.transport;
