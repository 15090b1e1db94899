/**
 * The two gRPC listeners, for clients and for peers. This package puts all APIs and services behind
 * them, so no other API package imports it.
 *
 * <p>Start reading at {@link io.quorate.api.grpc.GrpcServers}.
 */
package io.quorate.api.grpc;
