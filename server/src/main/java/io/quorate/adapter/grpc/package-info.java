/**
 * The gRPC adapter, and the only place that sees generated protobuf. This package has the listeners
 * for clients and peers, and the small services. Its sub-packages have the rest, and do not import
 * it. Handlers run on the node's event loop and must not block; long reads go to a small pool. It
 * must not know other adapters.
 *
 * <p>Start reading at {@link io.quorate.adapter.grpc.GrpcServers}.
 */
package io.quorate.adapter.grpc;
