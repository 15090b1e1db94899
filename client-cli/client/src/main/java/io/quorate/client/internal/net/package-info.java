/**
 * What lies below the client's connections: the lookup of host names, TLS contexts and buffers. It
 * is not API, and must not know calls or their messages.
 *
 * <p>Start reading at {@code GrpcNameResolver} for names, and at {@code ReloadingSslContext} for
 * TLS.
 */
package io.quorate.client.internal.net;
