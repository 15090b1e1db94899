/**
 * TLS for all of a node's ports and outgoing connections: certificate files, their reload, and
 * handshakes. Other adapters may use this package. It must not depend on them, or on what a
 * connection carries.
 *
 * <p>Start reading at {@link io.quorate.adapter.tls.NodeTls}.
 */
package io.quorate.adapter.tls;
