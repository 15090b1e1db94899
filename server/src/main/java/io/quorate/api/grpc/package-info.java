/**
 * The two gRPC listeners, for clients and for peers, and the small services. This package puts the
 * services of each group together, so no other package of the API imports it.
 *
 * <p>Start reading at {@link io.quorate.api.grpc.GrpcServers}.
 */
package io.quorate.api.grpc;
