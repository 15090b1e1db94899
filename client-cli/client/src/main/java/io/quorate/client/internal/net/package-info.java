/**
 * The client's connections, and what lies below them: host names, TLS, interceptors and buffers. It
 * is not API, and must not know groups or the content of requests.
 *
 * <p>Start reading at {@code Links} and {@code Link}; at {@code GrpcNameResolver} for names, and at
 * {@code ReloadingSslContext} for TLS.
 */
package io.quorate.client.internal.net;
