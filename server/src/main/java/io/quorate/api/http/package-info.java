/**
 * The HTTP routes on the client port: etcd's JSON API, and Quorate's HTTP API. Each request becomes
 * a call to the dispatcher, so it gets the same authorization, limits and metrics as a gRPC call.
 *
 * <p>Start reading at {@link io.quorate.api.http.KeyApi}, then {@code Exchange}.
 */
package io.quorate.api.http;
