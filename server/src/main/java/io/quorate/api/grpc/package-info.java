/**
 * The two gRPC listeners, for clients and for peers. This package wires all APIs and services to
 * the listeners. It depends on the other API packages, so none of them imports it.
 *
 * <p>Start reading at {@link io.quorate.api.grpc.GrpcServers}.
 */
package io.quorate.api.grpc;
