/**
 * The HTTP routes at the client port: etcd's JSON API, and Quorate's HTTP API. Each request becomes
 * a call of the dispatcher, so it meets the same rights, limits and metrics as a gRPC call.
 *
 * <p>Start reading at {@link io.quorate.api.http.KeyApi}, then {@code Exchange}.
 */
package io.quorate.api.http;
