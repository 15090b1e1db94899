/**
 * The limits on what one user may take of one member. This package must not know how callers are
 * judged, or any service.
 *
 * <p>Start reading at {@link io.quorate.adapter.grpc.limit.UserLimiter}, then {@code UserUsage}.
 */
package io.quorate.adapter.grpc.limit;
