/**
 * Sockets, connections and the bytes on them, for clients and peers alike. It must not know what a
 * message means.
 *
 * <p>Start reading at {@link io.quorate.transport.ConnectionTracker}.
 */
package io.quorate.transport;
