/**
 * The code that all client calls share: headers, session tokens, gRPC statuses for failures, and
 * tracing. This package must not depend on any service.
 *
 * <p>Start reading at {@link io.quorate.call.GrpcErrors}.
 */
package io.quorate.call;
