/**
 * The two gRPC listeners, for clients and for peers, and the minor gRPC services. This package
 * assembles all the services of each group, so no other API package imports it.
 *
 * <p>Start reading at {@link io.quorate.api.grpc.GrpcServers}.
 */
package io.quorate.api.grpc;
