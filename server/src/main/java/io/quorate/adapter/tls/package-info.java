/**
 * TLS for all ports and all connections that a node opens: the files of certificates, their reload,
 * and the handshakes. Other adapters may use it. It must know none of them, and nothing of what a
 * connection carries.
 *
 * <p>Start reading at {@link io.quorate.adapter.tls.NodeTls}.
 */
package io.quorate.adapter.tls;
