/**
 * HTTP/1.1 at the client port: etcd's JSON API, and Quorate's HTTP API. Each request becomes a gRPC
 * call on the same connection, so it meets the same rights, limits and metrics.
 *
 * <p>Start reading at {@link io.quorate.api.http.HttpGateway}.
 */
package io.quorate.api.http;
