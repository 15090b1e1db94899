/**
 * The per-user rate and resource limits at one member. This package must not know how callers are
 * authorized, or any service.
 *
 * <p>Start reading at {@link io.quorate.auth.limit.UserLimiter}, then {@code UserUsage}.
 */
package io.quorate.auth.limit;
